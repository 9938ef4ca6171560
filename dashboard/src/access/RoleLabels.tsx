import { Label, LabelGroup } from "@patternfly/react-core";

/** The roles of a user or token. */
export function RoleLabels({ owner, roles }: { owner: string; roles: readonly string[] }) {
  if (roles.length === 0) return "none";
  return (
    <LabelGroup numLabels={4} aria-label={`Roles of ${owner}`}>
      {roles.map((role) => (
        <Label key={role} variant="outline">
          {role}
        </Label>
      ))}
    </LabelGroup>
  );
}
