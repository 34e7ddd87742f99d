package admin

// Warning is a lasting condition of a running relay that the owner should act on.
type Warning struct {
	Code   string `json:"code"`   // see package problem; later versions add codes
	Title  string `json:"title"`  // one sentence
	Advice string `json:"advice"` // the cause and what to do, in sentences
}
