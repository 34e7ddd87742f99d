; The per-user installer. package-windows.sh defines NAME, VERSION, NUMBERS, ICON, FILES and OUTPUT.

Target amd64-unicode
RequestExecutionLevel user
ManifestDPIAware true
AllowSkipFiles off

!include MUI2.nsh

!define WINDOWS_KEY "Software\Microsoft\Windows\CurrentVersion"
!define UNINSTALL_KEY "${WINDOWS_KEY}\Uninstall\${NAME}"
!define PROGRAM "$INSTDIR\hearth-desktop.exe"

Name "${NAME}"
BrandingText "${NAME} ${VERSION}"
OutFile "${OUTPUT}"
InstallDir "$LOCALAPPDATA\Programs\${NAME}"
InstallDirRegKey HKCU "${UNINSTALL_KEY}" InstallLocation

VIProductVersion "${NUMBERS}"
VIAddVersionKey ProductName "${NAME}"
VIAddVersionKey FileDescription "${NAME} Setup"
VIAddVersionKey FileVersion "${VERSION}"
VIAddVersionKey LegalCopyright "See LICENSE.txt"

!define MUI_ICON "${ICON}"
!define MUI_UNICON "${ICON}"
!define MUI_DIRECTORYPAGE_TEXT_TOP "${NAME} is installed for your account only and needs no administrator rights. An update keeps your data and settings."
!insertmacro MUI_PAGE_DIRECTORY
!insertmacro MUI_PAGE_INSTFILES
!define MUI_FINISHPAGE_RUN "${PROGRAM}"
!insertmacro MUI_PAGE_FINISH
!define MUI_UNCONFIRMPAGE_TEXT_TOP "This removes the program. Your data, settings and backups stay in $LOCALAPPDATA\hearth."
!insertmacro MUI_UNPAGE_CONFIRM
!insertmacro MUI_UNPAGE_INSTFILES
!insertmacro MUI_LANGUAGE English

; RequireStopped aborts unless the user quits the program. A running one cannot be opened for writing.
!macro RequireStopped file
	${DoWhile} ${FileExists} "${file}"
		ClearErrors
		FileOpen $0 "${file}" a
		${IfNot} ${Errors}
			FileClose $0
			${Break}
		${EndIf}
		MessageBox MB_RETRYCANCEL|MB_ICONEXCLAMATION "${NAME} is running. Choose Quit in its tray menu, stop any hearth commands, and retry." /SD IDCANCEL IDRETRY +2
		Abort "${NAME} is running. Nothing was changed."
	${Loop}
!macroend

; RemoveManual deletes the files of the installed manual, which another release may have written.
; Its list names each folder after its content.
!macro RemoveManual
	FileOpen $0 "$INSTDIR\manual-files.txt" r
	${Do}
		FileRead $0 $1
		StrCpy $1 $1 -1 ; without the line feed
		${If} $1 == ""
			${Break}
		${EndIf}
		Delete "$INSTDIR\$1"
		RMDir "$INSTDIR\$1"
	${Loop}
	FileClose $0
	Delete "$INSTDIR\manual-files.txt"
!macroend

Section Install INSTALL_SECTION
	!insertmacro RequireStopped "${PROGRAM}"
	!insertmacro RequireStopped "$INSTDIR\hearth.exe"
	SetOutPath "$INSTDIR"
	!insertmacro RemoveManual
	File /r "${FILES}/*"
	WriteUninstaller "$INSTDIR\uninstall.exe"
	CreateShortcut "$SMPROGRAMS\${NAME}.lnk" "${PROGRAM}"

	WriteRegStr HKCU "${UNINSTALL_KEY}" DisplayName "${NAME}"
	WriteRegStr HKCU "${UNINSTALL_KEY}" DisplayVersion "${VERSION}"
	WriteRegStr HKCU "${UNINSTALL_KEY}" DisplayIcon "${PROGRAM}"
	WriteRegStr HKCU "${UNINSTALL_KEY}" InstallLocation "$INSTDIR"
	WriteRegStr HKCU "${UNINSTALL_KEY}" UninstallString '"$INSTDIR\uninstall.exe"'
	WriteRegStr HKCU "${UNINSTALL_KEY}" QuietUninstallString '"$INSTDIR\uninstall.exe" /S'
	WriteRegDWORD HKCU "${UNINSTALL_KEY}" NoModify 1
	WriteRegDWORD HKCU "${UNINSTALL_KEY}" NoRepair 1
	SectionGetSize ${INSTALL_SECTION} $0
	WriteRegDWORD HKCU "${UNINSTALL_KEY}" EstimatedSize $0
SectionEnd

Section Uninstall
	!insertmacro RequireStopped "${PROGRAM}"
	!insertmacro RequireStopped "$INSTDIR\hearth.exe"
	; Files are deleted by name, because the folder may also hold the user's data.
	!insertmacro RemoveManual
	Delete "${PROGRAM}"
	Delete "$INSTDIR\hearth.exe"
	Delete "$INSTDIR\README.txt"
	Delete "$INSTDIR\LICENSE.txt"
	Delete "$INSTDIR\THIRD-PARTY-LICENSES.txt"
	Delete "$INSTDIR\uninstall.exe"
	RMDir "$INSTDIR"
	Delete "$SMPROGRAMS\${NAME}.lnk"
	DeleteRegKey HKCU "${UNINSTALL_KEY}"

	; Start at login and notifications.
	DeleteRegValue HKCU "${WINDOWS_KEY}\Run" Hearth
	DeleteRegValue HKCU "${WINDOWS_KEY}\Explorer\StartupApproved\Run" Hearth
	DeleteRegKey HKCU "Software\Classes\AppUserModelId\${NAME}"
SectionEnd
