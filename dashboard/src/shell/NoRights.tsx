import { EmptyHelp } from "../ui/EmptyHelp";
import { Screen } from "../ui/Screen";

/** Replaces every page for a user whose roles have no grants. */
export function NoRights() {
  return (
    <Screen title="No rights">
      <EmptyHelp title="Your roles grant no permissions">
        Ask an administrator for a role with grants. This page will then continue by itself.
      </EmptyHelp>
    </Screen>
  );
}
