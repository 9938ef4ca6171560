import { useLocation, useNavigate } from "react-router";
import { ApiProblem } from "../../api/http";
import { applicationAddress, requestAddress, rolloutAddress } from "../addresses";
import { useRequestWrites } from "../changeRequests";
import { notify } from "../notices";
import { formatCount } from "../numbers";
import { countChanges, type Choices, type Preview } from "./api";

interface Submission extends Choices {
  readonly preview: Preview;
  readonly message: string;
  readonly allow: string | undefined;
}

/**
 * Returns a function that applies a previewed plan. If that opens a change request which needs no
 * review, it publishes the request too. Then it reports the result, and goes to the page where the
 * change continues.
 */
export function useApply(namespace: string, onApplied: () => Promise<void>) {
  const navigate = useNavigate();
  const { pathname } = useLocation();
  const { advance } = useRequestWrites(namespace);

  /** Returns the address of the page to show next, if any. */
  const write = async ({ preview, message, allow, review, canary }: Submission) => {
    const { request, rolloutItem = "" } = await preview.apply(message, allow);
    if (request !== undefined) {
      const { number, version } = request;
      if (review) {
        notify(`${version > 1 ? "Updated" : "Opened"} change request ${number} in ${namespace}`);
        return requestAddress(namespace, number);
      }
      try {
        await advance(number, { action: "publish", version });
      } catch (problem) {
        // The request holds the change now, so repeating the whole operation would open another.
        const reason = problem instanceof Error ? problem.message : String(problem);
        const isUnknown = problem instanceof ApiProblem && problem.status === 0;
        const outcome = isUnknown ? "may not have published it" : "could not publish it";
        notify(`Saved as change request ${number}, but ${outcome}`, "danger", [reason]);
        return requestAddress(namespace, number);
      }
    }
    if (canary === undefined) {
      notify(`${formatCount(countChanges(preview.transfer), "item")} changed in ${namespace}`);
      return undefined;
    }
    notify(`Started a canary in ${namespace}`);
    // An application's page shows its rollouts.
    return pathname.startsWith(applicationAddress(namespace, ""))
      ? undefined
      : rolloutAddress(namespace, rolloutItem, request?.number);
  };

  return async (submission: Submission) => {
    const next = await write(submission);
    await onApplied();
    if (next !== undefined) await navigate(next);
  };
}
