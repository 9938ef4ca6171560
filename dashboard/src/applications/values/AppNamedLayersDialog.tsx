import { Alert, Button, Modal, ModalBody, ModalFooter, ModalHeader } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { resourceIn, useCan } from "../../api/permissions";
import { Loaded, ProblemAlert } from "../../ui/Loaded";
import { notify } from "../../ui/notices";
import {
  enableAppNamedLayers,
  useAppNamedLayersPreview,
  type ConfigSelection,
  type Configuration,
  type Property,
} from "./api";
import { SelectionFields } from "./SelectionFields";
import { Value } from "./Value";
import { Withheld } from "./Withheld";

const TITLE = "Enable application-named layers";

/**
 * Previews the `appNamedLayers` setting, which merges root files such as `cart.yml` into their
 * application's configuration, and lets an administrator enable it.
 */
export function AppNamedLayersDialog({
  namespace,
  initial,
  onClose,
}: {
  namespace: string;
  initial: ConfigSelection;
  onClose: () => void;
}) {
  const [selection, setSelection] = useState(initial);
  const preview = useAppNamedLayersPreview(namespace, selection);
  const isAdmin = useCan("admin", resourceIn(namespace));
  const enabling = useMutation({
    mutationFn: () => enableAppNamedLayers(namespace),
    onSuccess: () => {
      notify(`Enabled application-named layers in ${namespace}`);
      onClose();
    },
  });
  return (
    <Modal isOpen variant="medium" onClose={onClose} aria-label={TITLE}>
      <ModalHeader
        title={TITLE}
        description={`Root files such as {app}.yml and {app}-{profile}.yml become layers for every application in ${namespace}, including running ones. Preview each application and profile you use.`}
      />
      <ModalBody className="values-preview">
        <SelectionFields
          groupLabel="Preview for"
          namespace={namespace}
          selection={selection}
          onChange={(field, value) => setSelection((before) => ({ ...before, [field]: value }))}
        />
        {selection.app !== "" && (
          <Loaded query={preview}>{(after) => <Changes preview={after} />}</Loaded>
        )}
        {enabling.isError && <ProblemAlert problem={enabling.error} />}
      </ModalBody>
      <ModalFooter>
        {isAdmin ? (
          <Button
            isDisabled={!preview.isSuccess || enabling.isPending}
            isLoading={enabling.isPending}
            onClick={() => enabling.mutate()}
          >
            Enable for namespace
          </Button>
        ) : (
          <p className="muster-subtle">Enabling requires the admin permission on {namespace}.</p>
        )}
        <Button variant="link" onClick={onClose}>
          Cancel
        </Button>
      </ModalFooter>
    </Modal>
  );
}

function Changes({ preview }: { preview: Configuration }) {
  const { changes = [], problemBefore } = preview;
  if (problemBefore !== undefined) {
    return (
      <Alert
        isInline
        component="p"
        variant="warning"
        title="Cannot compare: the current configuration is invalid"
      >
        {problemBefore}
      </Alert>
    );
  }
  if (changes.length === 0) {
    return (
      <p>
        No property changes. <Withheld configuration={preview} />
      </p>
    );
  }
  const cell = (name: string, property: Property | undefined) => (
    <Td modifier="breakWord">
      {property ? (
        <Value name={name} property={property} />
      ) : (
        <span className="muster-subtle">not set</span>
      )}{" "}
      <Withheld configuration={preview} />
    </Td>
  );
  return (
    <Table aria-label="Changed properties" variant="compact" gridBreakPoint="">
      <Thead>
        <Tr>
          <Th>Key</Th>
          <Th>Before</Th>
          <Th>After</Th>
        </Tr>
      </Thead>
      <Tbody>
        {changes.map(({ key, before, after }) => (
          <Tr key={key}>
            <Td modifier="breakWord">
              <span className="muster-mono">{key}</span>
            </Td>
            {cell(`current ${key}`, before)}
            {cell(`new ${key}`, after)}
          </Tr>
        ))}
      </Tbody>
    </Table>
  );
}
