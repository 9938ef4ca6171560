import {
  Alert,
  Form,
  FormGroup,
  FormSelect,
  FormSelectOption,
  FormSelectOptionGroup,
  TextInput,
} from "@patternfly/react-core";
import { Loaded } from "../ui/Loaded";
import { useDebounced } from "../ui/useDebounced";
import { useUrlState } from "../ui/useUrlState";
import { useDecision, useTokens, useUsers, VERBS } from "./api";

const DEBOUNCE_MILLIS = 300;

/** Distinguishes a user from a token with the same name. Names cannot contain a slash. */
const USER_PREFIX = "user/";

/** Tests a permission for a user or token and shows the server's explanation. */
export function AccessCheck() {
  const [token, setToken] = useUrlState("token");
  const [user, setUser] = useUrlState("user");
  const [verb, setVerb] = useUrlState("verb", "read");
  const [on, setOn] = useUrlState("on", "/namespaces");
  const tokens = useTokens();
  const users = useUsers();
  const checked = useDebounced(on, DEBOUNCE_MILLIS);
  const decision = useDecision(token, user, verb, checked);
  return (
    <>
      <Form className="access-check" onSubmit={(event) => event.preventDefault()}>
        <FormGroup label="User or token" fieldId="check-identity">
          <FormSelect
            id="check-identity"
            value={user === "" ? token : `${USER_PREFIX}${user}`}
            onChange={(_, value) => {
              setToken(value.startsWith(USER_PREFIX) ? "" : value);
              setUser(value.startsWith(USER_PREFIX) ? value.slice(USER_PREFIX.length) : "");
            }}
          >
            <FormSelectOption value="" label="Current user" />
            <FormSelectOptionGroup label="Users">
              {users.data?.map(({ name }) => (
                <FormSelectOption key={name} value={`${USER_PREFIX}${name}`} label={name} />
              ))}
            </FormSelectOptionGroup>
            <FormSelectOptionGroup label="Tokens">
              {tokens.data?.map(({ name }) => (
                <FormSelectOption key={name} value={name} label={name} />
              ))}
            </FormSelectOptionGroup>
          </FormSelect>
        </FormGroup>
        <FormGroup label="Permission" fieldId="check-verb">
          <FormSelect id="check-verb" value={verb} onChange={(_, value) => setVerb(value)}>
            {VERBS.map(([each]) => (
              <FormSelectOption key={each} value={each} label={each} />
            ))}
          </FormSelect>
        </FormGroup>
        <FormGroup label="Resource" fieldId="check-resource">
          <TextInput
            id="check-resource"
            spellCheck={false}
            autoComplete="off"
            value={on}
            onChange={(_, value) => setOn(value)}
          />
        </FormGroup>
      </Form>
      {on === checked && on.startsWith("/") && (
        <Loaded query={decision}>
          {({ allowed, why }) => (
            <Alert
              isInline
              component="p"
              variant={allowed ? "success" : "danger"}
              title={allowed ? "Allowed" : "Denied"}
            >
              {why}
            </Alert>
          )}
        </Loaded>
      )}
    </>
  );
}
