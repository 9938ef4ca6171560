import { useMutation } from "@tanstack/react-query";
import type { ApiProblem } from "../api/http";
import { notify } from "../ui/notices";

/** Returns a mutation that shows its result message or its error as a toast. */
export function useAction<V = void>(action: (variables: V) => Promise<string>) {
  return useMutation<string, ApiProblem, V>({
    mutationFn: action,
    onSuccess: (message) => notify(message),
    onError: (problem) => notify(problem.message, "danger"),
  });
}
