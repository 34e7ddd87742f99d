package eventhttp_test

// automationCalls are requests for the fixture of startWithRuns.
var automationCalls = []call{
	{"GET", "/rules", "", "", nil, "", 200},
	{"GET", "/rules/{name}", "alarm", "", nil, "", 200},
	{"GET", "/rules/{name}", "gone", "", nil, "", 200},
	{"GET", "/rules/{name}", "none", "", nil, "", 404},
	{"GET", "/rules/{name}/history", "alarm", "?limit=1", nil, "", 200},
	{"GET", "/rules/{name}/history", "none", "", nil, "", 404},
	{"GET", "/schedules", "", "", nil, "", 200},
	{"GET", "/watched-streams", "", "", nil, "", 200},
	{"GET", "/streams/{stream_id}/rules", "kitchen", "", nil, "", 200},
	{"GET", "/streams/{stream_id}/rules", "Kitchen", "", nil, "", 422},
	{"GET", "/streams/{stream_id}/runs", "kitchen", "?limit=4&rule=alarm&status=pending&status=succeeded", nil, "", 200},
	{"GET", "/streams/{stream_id}/runs", "kitchen", "?status=done", nil, "", 422},
	{"GET", "/streams/{stream_id}/runs/{run_id}", "kitchen run-1", "", nil, "", 200},
	{"GET", "/streams/{stream_id}/runs/{run_id}", "kitchen run-1", "?checkpoint=whole", nil, "", 200},
	{"GET", "/streams/{stream_id}/runs/{run_id}", "kitchen run-2", "", nil, "", 200},
	{"GET", "/streams/{stream_id}/runs/{run_id}", "kitchen run-7", "", nil, "", 404},
	{"GET", "/runs", "", "?id=run-7&limit=1", nil, "", 200},
	{"GET", "/runs", "", "?id=", nil, "", 422},
	{"GET", "/dead-letters", "", "?limit=1", nil, "", 200},
	{"GET", "/dead-letters", "", "?limit=none", nil, "", 422},
	{"GET", "/streams/{stream_id}/dead-letters", "kitchen", "?limit=1", nil, "", 200},
	{"GET", "/streams/{stream_id}/dead-letters", "kitchen", "?limit=none", nil, "", 422},

	{"GET", "/streams/{stream_id}/rules/{name}/explain", "kitchen alarm", "?seq=1", nil, "", 200},
	{"GET", "/streams/{stream_id}/rules/{name}/explain", "kitchen none", "?seq=1", nil, "", 404},
	{"GET", "/streams/{stream_id}/rules/{name}/explain", "kitchen alarm", "", nil, "", 422},
	{"GET", "/rules/{name}/backlog", "alarm", "", nil, "", 200},
	{"GET", "/rules/{name}/backlog", "none", "", nil, "", 404},
	{"POST", "/streams/{stream_id}/rules/test", "kitchen", "", jsonHeader, `{"rule":` + countRule + `}`, 200},
	{"POST", "/streams/{stream_id}/rules/test", "kitchen", "", jsonHeader, `{"rule":{"name":"r"}}`, 422},
}

// countRule fires on events of type count.
const countRule = `{"name":"r","when":{"filter":{"kind":"on","types":["count"]}},"then":{"action":"worker"}}`
