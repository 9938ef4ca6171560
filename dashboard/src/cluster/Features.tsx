import { Label, LabelGroup, Title } from "@patternfly/react-core";
import { Loaded } from "../ui/Loaded";
import { useSettings } from "./api";

/** Lists the features that are enabled because every member supports them. */
export function Features() {
  const settings = useSettings();
  return (
    <section>
      <Title headingLevel="h2" size="lg">
        Features
      </Title>
      <Loaded query={settings}>
        {({ features }) => (
          <LabelGroup numLabels={20} aria-label="Features">
            {features.map((feature) => (
              <Label key={feature} variant="outline">
                {feature}
              </Label>
            ))}
          </LabelGroup>
        )}
      </Loaded>
    </section>
  );
}
