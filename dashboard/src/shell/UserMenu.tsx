import { Button, Popover } from "@patternfly/react-core";
import UserIcon from "@patternfly/react-icons/dist/esm/icons/user-icon";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { lazy, useEffect, useState } from "react";
import { signOut, useMe, useSignedIn } from "../api/me";
import { AuthorField } from "../ui/AuthorField";
import { Deferred } from "../ui/Deferred";
import { notify } from "../ui/notices";
import { PENDING } from "../ui/pending/store";
import { AUTHOR, useStored } from "../ui/stored";

const ChangePassword = lazy(async () => ({
  default: (await import("../access/ChangePassword")).ChangePassword,
}));

/** The signed-in user's account, or the author name of an anonymous user. */
export function UserMenu() {
  const author = useStored(AUTHOR);
  const me = useMe().data;
  const signedIn = useSignedIn();
  const [changing, setChanging] = useState(false);
  const client = useQueryClient();
  const signingOut = useMutation({
    mutationFn: signOut,
    onSuccess: () => {
      PENDING.clear(sessionStorage);
      return client.resetQueries();
    },
    // Only the server can end the session and delete its cookie.
    onError: ({ message }) => notify("You are still signed in", "danger", [message]),
  });
  useEffect(() => {
    // Clears the anonymous author name, or changes would be recorded as "<name> via <user>".
    if (signedIn) AUTHOR.set("");
  }, [signedIn]);
  if (me === undefined) return null;

  const name = signedIn ? me.name : author || "Anonymous";
  const account = (hide: () => void) => (
    <>
      <p>Roles: {me.roles.join(", ") || "none"}</p>
      <p className="muster-signed-in muster-actions">
        {me.kind === "user" && (
          <Button
            variant="link"
            isInline
            onClick={() => {
              hide();
              setChanging(true);
            }}
          >
            Change password
          </Button>
        )}
        {me.kind !== "certificate" && (
          <Button
            variant="link"
            isInline
            isLoading={signingOut.isPending}
            isDisabled={signingOut.isPending}
            onClick={() => signingOut.mutate()}
          >
            Sign out
          </Button>
        )}
      </p>
    </>
  );
  return (
    <>
      <Popover
        id="user-menu"
        position="bottom-end"
        maxWidth="min(20rem, 90vw)"
        {...(signedIn
          ? { headerContent: `Signed in as ${name}`, bodyContent: account }
          : {
              headerContent: "Author",
              elementToFocus: "#popover-user-menu-body input",
              bodyContent: <AuthorField />,
              footerContent: "Recorded with your changes in the release history and audit log.",
            })}
      >
        <Button variant="plain" icon={<UserIcon />} aria-label={name}>
          <span className="muster-user muster-wide">{name}</span>
        </Button>
      </Popover>
      {changing && (
        <Deferred onClose={() => setChanging(false)}>
          <ChangePassword name={name} onClose={() => setChanging(false)} />
        </Deferred>
      )}
    </>
  );
}
