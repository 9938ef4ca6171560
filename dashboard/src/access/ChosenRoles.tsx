import { Checkbox, FormGroup } from "@patternfly/react-core";
import { Loaded } from "../ui/Loaded";
import { useRoles } from "./api";

/** A checkbox for each role. */
export function ChosenRoles({
  id,
  chosen,
  onChange,
}: {
  id: string;
  chosen: readonly string[];
  onChange: (chosen: readonly string[]) => void;
}) {
  return (
    <FormGroup label="Roles" role="group" isStack fieldId={`${id}-roles`} isRequired>
      <Loaded query={useRoles()}>
        {(all) =>
          all.map((role) => (
            <Checkbox
              key={role.name}
              id={`${id}-role-${role.name}`}
              label={role.name}
              description={role.description}
              isChecked={chosen.includes(role.name)}
              onChange={(_, checked) =>
                onChange(
                  checked ? [...chosen, role.name] : chosen.filter((each) => each !== role.name),
                )
              }
            />
          ))
        }
      </Loaded>
    </FormGroup>
  );
}
