/** The tooltips of a copy button. A page that is served without HTTPS has no clipboard. */
export function copyTips(): { hoverTip: string; clickTip: string } {
  const manual = "Select the text to copy it. This button needs HTTPS.";
  return window.isSecureContext
    ? { hoverTip: "Copy", clickTip: "Copied" }
    : { hoverTip: manual, clickTip: manual };
}
