import { lintGutter, setDiagnostics, type Diagnostic } from "@codemirror/lint";
import { Annotation, EditorState, type ChangeSpec, type Text } from "@codemirror/state";
import { EditorView, highlightActiveLine } from "@codemirror/view";
import { useEffect, useEffectEvent, useImperativeHandle, useRef, type Ref } from "react";
import "./code.css";
import type { Language } from "./language";
import { EDITABLE, MIXED_BREAKS, READ_ONLY, shadowOf, baseExtensions } from "./setup";

/** An error marker. Lines and columns start at 1. */
export interface Mark {
  /** Absent if the error concerns the whole text. */
  readonly line?: number;
  readonly column?: number;
  readonly message?: string;
}

export interface CodeHandle {
  /** Moves the cursor to the position and focuses the editor. */
  reveal(mark: Pick<Mark, "line" | "column">): void;
}

/** Marks a change that came from the `value` prop, so that it does not trigger `onChange`. */
const fromProps = Annotation.define<boolean>();

function positionOf(doc: Text, { line = 1, column = 1 }: Pick<Mark, "line" | "column">): number {
  const found = doc.line(Math.min(Math.max(line, 1), doc.lines));
  return Math.min(found.from + column - 1, found.to);
}

function diagnosticOf(doc: Text, mark: Mark): Diagnostic {
  const from = positionOf(doc, mark);
  return { from, to: doc.lineAt(from).to, severity: "error", message: mark.message ?? "" };
}

/** Returns the smallest single replacement, so that cursors outside it do not move. */
function changeOf(before: string, after: string): ChangeSpec {
  const shorter = Math.min(before.length, after.length);
  let from = 0;
  while (from < shorter && before[from] === after[from]) from++;
  let same = 0;
  while (same < shorter - from && before.at(-1 - same) === after.at(-1 - same)) same++;
  return { from, to: before.length - same, insert: after.slice(from, after.length - same) };
}

/** A syntax-highlighted editor. It is read-only without `onChange`. */
export default function CodeEditor({
  value,
  language,
  label,
  marks,
  line,
  autoFocus = false,
  onChange,
  ref,
}: {
  value: string;
  language: Language;
  label: string;
  marks?: readonly Mark[];
  /** The line to scroll to and highlight. */
  line?: number | undefined;
  autoFocus?: boolean;
  onChange?: (value: string) => void;
  ref?: Ref<CodeHandle>;
}) {
  const host = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const editable = onChange !== undefined;
  const hasLine = line !== undefined;
  const hasMixedBreaks = value.includes("\r");
  const initialValue = useEffectEvent(() => value);
  const changed = useEffectEvent((text: string) => onChange?.(text));

  useEffect(() => {
    if (host.current === null) return;
    const root = shadowOf(host.current);
    const created = new EditorView({
      root,
      parent: root,
      state: EditorState.create({
        doc: initialValue(),
        extensions: [
          editable ? [lintGutter(), EDITABLE] : READ_ONLY,
          hasLine && !editable ? highlightActiveLine() : [],
          baseExtensions(language, label),
          hasMixedBreaks ? MIXED_BREAKS : [],
          EditorView.updateListener.of((update) => {
            const typed = update.transactions.some(
              (transaction) => transaction.docChanged && !transaction.annotation(fromProps),
            );
            if (typed) changed(update.state.doc.toString());
          }),
        ],
      }),
    });
    view.current = created;
    if (autoFocus) created.focus();
    return () => {
      view.current = null;
      created.destroy();
    };
  }, [language, label, editable, hasMixedBreaks, hasLine, autoFocus]);

  useEffect(() => {
    if (view.current === null || line === undefined) return;
    const anchor = positionOf(view.current.state.doc, { line });
    view.current.dispatch({
      selection: { anchor },
      effects: EditorView.scrollIntoView(anchor, { y: "center" }),
    });
  }, [line, language, label, editable, hasMixedBreaks]);

  useEffect(() => {
    const doc = view.current?.state.doc.toString();
    if (doc === undefined || doc === value) return;
    view.current?.dispatch({ changes: changeOf(doc, value), annotations: fromProps.of(true) });
  }, [value, language, label, editable, hasMixedBreaks]);

  useEffect(() => {
    if (view.current === null) return;
    const { state } = view.current;
    const diagnostics = (marks ?? [])
      .filter((mark) => mark.line !== undefined)
      .map((mark) => diagnosticOf(state.doc, mark));
    view.current.dispatch(setDiagnostics(state, diagnostics));
  }, [marks, language, label, editable, hasMixedBreaks, hasLine]);

  useImperativeHandle(ref, () => ({
    reveal(mark) {
      if (view.current === null) return;
      const anchor = positionOf(view.current.state.doc, mark);
      view.current.dispatch({ selection: { anchor }, scrollIntoView: true });
      view.current.focus();
    },
  }));

  return <div ref={host} className={editable ? "muster-code muster-editable" : "muster-code"} />;
}
