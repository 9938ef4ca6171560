import {
  Button,
  Card,
  CardBody,
  CardTitle,
  Form,
  FormGroup,
  TextInput,
  Title,
} from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { apiUrl } from "../api/http";
import { signIn } from "../api/me";
import { Hint } from "../ui/Hint";
import { ProblemAlert } from "../ui/Loaded";
import { Stored, useStored } from "../ui/stored";

/** The sign-in method last used in this browser: "user" or "token". */
const SIGN_IN_METHOD = new Stored("muster.sign-in", "user");

/**
 * Signs in with a password or a token.
 *
 * @param singleSignOn whether the server has an identity provider configured
 */
export function SignIn({ singleSignOn }: { singleSignOn: boolean }) {
  const byToken = useStored(SIGN_IN_METHOD) === "token";
  const [name, setName] = useState("");
  const [secret, setSecret] = useState("");
  const client = useQueryClient();
  const signingIn = useMutation({
    mutationFn: () => signIn(byToken ? { token: secret } : { name: name.trim(), password: secret }),
    onSuccess: () => client.resetQueries(),
  });
  useEffect(() => {
    document.title = "Sign in · Muster";
  }, []);
  return (
    <main className="muster-sign-in">
      <Card>
        <CardTitle>
          <Title headingLevel="h1" className="muster-brand">
            <img src="./favicon.svg" alt="" width="28" height="28" /> Muster
          </Title>
        </CardTitle>
        <CardBody>
          <Form
            onSubmit={(event) => {
              event.preventDefault();
              signingIn.mutate();
            }}
          >
            {!byToken && (
              <FormGroup label="Username" fieldId="name">
                <TextInput
                  id="name"
                  autoComplete="username"
                  autoCapitalize="none"
                  spellCheck={false}
                  autoFocus
                  value={name}
                  onChange={(_, value) => setName(value)}
                />
              </FormGroup>
            )}
            <FormGroup label={byToken ? "Token" : "Password"} fieldId="secret">
              <TextInput
                key={SIGN_IN_METHOD.get()}
                id="secret"
                type="password"
                autoComplete="current-password"
                autoFocus={byToken}
                value={secret}
                onChange={(_, value) => setSecret(value)}
              />
              {byToken && (
                <Hint>
                  The initial admin token is in the file admin-token, in the data directory of the
                  node that created it.
                </Hint>
              )}
            </FormGroup>
            {signingIn.error && <ProblemAlert title="Sign-in failed" problem={signingIn.error} />}
            <Button
              type="submit"
              isDisabled={
                secret.trim() === "" || (!byToken && name.trim() === "") || signingIn.isPending
              }
              isLoading={signingIn.isPending}
            >
              Sign in
            </Button>
            {singleSignOn && (
              <Button component="a" variant="secondary" href={apiUrl("GET", "access/sign-on")}>
                Single sign-on
              </Button>
            )}
            <Button
              variant="link"
              onClick={() => {
                SIGN_IN_METHOD.set(byToken ? "user" : "token");
                setSecret("");
                signingIn.reset();
              }}
            >
              {byToken ? "Use a password" : "Use a token"}
            </Button>
          </Form>
        </CardBody>
      </Card>
    </main>
  );
}
