import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { json } from "@codemirror/lang-json";
import { xml } from "@codemirror/lang-xml";
import { yaml } from "@codemirror/lang-yaml";
import {
  bracketMatching,
  HighlightStyle,
  indentOnInput,
  StreamLanguage,
  syntaxHighlighting,
} from "@codemirror/language";
import { properties } from "@codemirror/legacy-modes/mode/properties";
import { toml } from "@codemirror/legacy-modes/mode/toml";
import { highlightSelectionMatches, search, searchKeymap } from "@codemirror/search";
import { EditorState, type Extension } from "@codemirror/state";
import {
  drawSelection,
  EditorView,
  highlightActiveLine,
  highlightActiveLineGutter,
  highlightSpecialChars,
  keymap,
  lineNumbers,
} from "@codemirror/view";
import { tags } from "@lezer/highlight";
import type { Language } from "./language";

const LANGUAGES: Readonly<Record<Language, () => Extension>> = {
  yaml,
  json,
  xml,
  properties: () => StreamLanguage.define(properties),
  toml: () => StreamLanguage.define(toml),
  text: () => [],
};

/** The colors are CSS variables from code.css, which reach the shadow root in both themes. */
const HIGHLIGHT = HighlightStyle.define([
  {
    tag: [tags.propertyName, tags.tagName, tags.definition(tags.variableName)],
    color: "var(--code-name)",
  },
  { tag: [tags.string, tags.content, tags.attributeValue, tags.quote], color: "var(--code-text)" },
  { tag: [tags.number, tags.attributeName], color: "var(--code-number)" },
  { tag: [tags.bool, tags.null, tags.atom, tags.keyword], color: "var(--code-atom)" },
  { tag: [tags.comment, tags.meta], color: "var(--code-comment)" },
  { tag: tags.invalid, textDecoration: "underline wavy var(--code-removed)" },
]);

const CHANGED = {
  removed: { backgroundColor: "var(--code-removed-line)" },
  added: { backgroundColor: "var(--code-added-line)" },
  removedText: { background: "var(--code-removed-text)" },
  addedText: { background: "var(--code-added-text)" },
};

const THEME = EditorView.theme({
  "&": {
    height: "100%",
    color: "var(--pf-t--global--text--color--regular)",
    backgroundColor: "var(--code-background)",
    fontSize: "0.8125rem",
  },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--pf-t--global--font--family--mono)", lineHeight: "1.6" },
  ".cm-content": { caretColor: "var(--pf-t--global--text--color--regular)" },
  ".cm-cursor, .cm-dropCursor": { borderLeftColor: "var(--pf-t--global--text--color--regular)" },
  ".cm-gutters": {
    color: "var(--code-comment)",
    backgroundColor: "var(--code-background)",
    border: "none",
  },
  ".cm-activeLine": { backgroundColor: "var(--code-active)" },
  ".cm-activeLineGutter": { backgroundColor: "var(--code-active)" },
  "&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground":
    { background: "var(--code-selected)" },
  ".cm-selectionMatch": { backgroundColor: "var(--code-selected)" },
  ".cm-panels, .cm-tooltip": {
    color: "var(--pf-t--global--text--color--regular)",
    backgroundColor: "var(--code-raised)",
    borderColor: "var(--pf-t--global--border--color--default)",
  },
  ".cm-textfield, .cm-button": {
    color: "inherit",
    background: "var(--code-background)",
    border: "1px solid var(--pf-t--global--border--color--default)",
  },
  "&.cm-merge-a .cm-changedLine, .cm-deletedChunk": CHANGED.removed,
  "&.cm-merge-b .cm-changedLine": CHANGED.added,
  "&.cm-merge-a .cm-changedText, .cm-deletedChunk .cm-deletedText": CHANGED.removedText,
  "&.cm-merge-b .cm-changedText": CHANGED.addedText,
  "&.cm-merge-a .cm-changedLineGutter, .cm-deletedLineGutter": {
    background: "var(--code-removed)",
  },
  "&.cm-merge-b .cm-changedLineGutter": { background: "var(--code-added)" },
  ".cm-collapsedLines": {
    color: "var(--code-comment)",
    background: "var(--code-raised)",
    fontFamily: "var(--pf-t--global--font--family--body)",
    "&:before, &:after": { content: "none" },
  },
  ".cm-merge-revert button": { color: "var(--code-name)" },
  ".cm-deletedChunk button": {
    "&[name=accept]": { color: "var(--code-background)", background: "var(--code-added)" },
    "&[name=reject]": { color: "var(--code-background)", background: "var(--code-removed)" },
  },
});

/** Returns the extensions that every editor and diff view uses. */
export function baseExtensions(language: Language, label: string): Extension {
  return [
    lineNumbers(),
    THEME,
    syntaxHighlighting(HIGHLIGHT),
    LANGUAGES[language](),
    EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
    EditorState.tabSize.of(2),
    search({ top: true }),
    keymap.of(searchKeymap),
  ];
}

/** Preserves mixed line endings: only LF separates lines, and each CR is shown and kept. */
export const MIXED_BREAKS: Extension = [
  EditorState.lineSeparator.of("\n"),
  highlightSpecialChars(),
];

/** Makes the editor read-only. It can still get the keyboard focus. */
export const READ_ONLY: Extension = [EditorState.readOnly.of(true), EditorView.editable.of(false)];

/**
 * Handles typing over a selection. Browsers would copy the replaced text's style into a style
 * attribute, which violates the Content-Security-Policy.
 */
const REPLACE_SELECTION = EditorView.domEventHandlers({
  beforeinput(event, view) {
    const { data, inputType } = event;
    if (inputType !== "insertText" || data === null) return false;
    if (view.composing || view.state.selection.main.empty) return false;
    event.preventDefault();
    view.dispatch(view.state.replaceSelection(data), {
      userEvent: "input.type",
      scrollIntoView: true,
    });
    return true;
  },
});

/**
 * The extensions for editing. Escape and then Tab leaves the editor, as the hint in code.css says.
 */
export const EDITABLE: Extension = [
  REPLACE_SELECTION,
  EditorView.contentAttributes.of({
    "aria-description": "Press Escape, then Tab to leave the editor",
  }),
  history(),
  drawSelection(),
  indentOnInput(),
  bracketMatching(),
  highlightActiveLine(),
  highlightActiveLineGutter(),
  highlightSelectionMatches(),
  keymap.of([...defaultKeymap, ...historyKeymap, indentWithTab]),
];

/**
 * Returns the editor's shadow root, where CodeMirror uses adopted style sheets. The
 * Content-Security-Policy would block its style elements in the document.
 */
export function shadowOf(host: HTMLElement): ShadowRoot {
  if (host.shadowRoot !== null) return host.shadowRoot;
  host.addEventListener("keydown", keepEscape);
  return host.attachShadow({ mode: "open" });
}

/** Keeps an Escape that the editor handles from closing the surrounding dialog. */
function keepEscape(event: KeyboardEvent): void {
  const inside = event.composedPath()[0];
  const isEditing = inside instanceof HTMLElement && inside.isContentEditable;
  if (event.key === "Escape" && (isEditing || event.defaultPrevented)) event.stopPropagation();
}
