import { Checkbox, FormGroup } from "@patternfly/react-core";
import { Loaded } from "../ui/Loaded";
import { useRoles } from "../api/roles";

/** A checkbox for each role. */
export function RolePicker({
  id,
  selected,
  onChange,
}: {
  id: string;
  selected: readonly string[];
  onChange: (selected: readonly string[]) => void;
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
              isChecked={selected.includes(role.name)}
              onChange={(_, checked) =>
                onChange(
                  checked
                    ? [...selected, role.name]
                    : selected.filter((each) => each !== role.name),
                )
              }
            />
          ))
        }
      </Loaded>
    </FormGroup>
  );
}
