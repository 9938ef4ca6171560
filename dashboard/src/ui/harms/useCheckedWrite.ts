import { hashKey, useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { verdictOf, type Verdict } from "../../api/harms";
import type { ApiProblem } from "../../api/http";

/** The verdict that is known before the user submits, from a dry run or a status. */
export interface KnownVerdict {
  readonly verdict: Verdict | undefined;
  /** Asks for the verdict again. */
  readonly reload?: () => unknown;
}

export interface CheckedWrite {
  readonly verdict: Verdict | undefined;
  /** The harms that the user has allowed. */
  readonly ticked: readonly string[];
  /** False while the verdict has a harm that the user has not allowed. */
  readonly isAllowed: boolean;
  readonly isPending: boolean;
  readonly isSuccess: boolean;
  /** The write's error, unless `verdict` shows it. */
  readonly error: ApiProblem | null;
  readonly tick: (harm: string, isTicked: boolean) => void;
  /** Writes, with `allow` if there is a verdict. Does nothing until all harms are allowed. */
  readonly submit: () => void;
  /** Repeats the dry run or the write whose check did not finish, and allows nothing. */
  readonly checkAgain: () => void;
  /** Forgets the error, the refusal and the ticks. */
  readonly reset: () => void;
}

interface Decision {
  /** Identifies the change that the refusal and the ticks belong to. */
  readonly key: string;
  readonly refusal?: Verdict;
  readonly ticked: readonly string[];
  /** The refusal of an earlier change, which arrived too late to be allowed. */
  readonly lateRefusal?: ApiProblem;
}

/** A write that the server may refuse as harmful, and that the user can then allow harm by harm. */
export function useCheckedWrite({
  subject,
  known,
  write,
  onDone,
  onError,
}: {
  /** Identifies the change and its content, as JSON. A new value discards the refusal and the ticks. */
  subject: unknown;
  known?: KnownVerdict;
  write: (allow: string | undefined) => Promise<unknown>;
  /** Called after success, unless the component has been unmounted. */
  onDone?: () => void;
  /** Called for an error that is not a verdict. */
  onError?: (problem: ApiProblem) => void;
}): CheckedWrite {
  const key = hashKey([subject, known?.verdict]);
  const [decision, setDecision] = useState<Decision>({ key, ticked: [] });
  const forget = () => setDecision({ key, ticked: [] });
  if (decision.key !== key) forget();

  const mutation = useMutation({
    mutationFn: (sent: { key: string; allowed?: Verdict }) => write(sent.allowed?.allow),
    onSuccess: forget,
    onError: (problem, sent) => {
      const refusal = verdictOf(problem, sent.allowed);
      if (refusal === undefined) return onError?.(problem);
      setDecision((now) =>
        now.key === sent.key
          ? { key: now.key, refusal, ticked: [] }
          : { ...now, lateRefusal: problem },
      );
    },
  });
  const send = (allowed?: Verdict) => mutation.mutate({ key, allowed }, { onSuccess: onDone });

  const { refusal, ticked, lateRefusal } = decision;
  const verdict = refusal ?? known?.verdict;
  const isAllowed =
    verdict === undefined ||
    (verdict.harms.every(({ harm }) => ticked.includes(harm)) &&
      (verdict.incomplete === undefined || ticked.includes("break")));
  return {
    verdict,
    ticked,
    isAllowed,
    isPending: mutation.isPending,
    isSuccess: mutation.isSuccess,
    error: verdictOf(mutation.error) && mutation.error !== lateRefusal ? null : mutation.error,
    tick: (harm, isTicked) => {
      const others = ticked.filter((each) => each !== harm);
      setDecision({ ...decision, ticked: isTicked ? [...others, harm] : others });
    },
    submit: () => {
      if (isAllowed && !mutation.isPending) send(verdict);
    },
    checkAgain: () => {
      if (refusal === undefined) known?.reload?.();
      else send();
    },
    reset: () => {
      mutation.reset();
      forget();
    },
  };
}
