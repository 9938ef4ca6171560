import { Title } from "@patternfly/react-core";
import type { ReactNode } from "react";

/** A titled section of a primitive's page. */
export function Section({ title, children }: { title: string; children: ReactNode }) {
  return (
    <section aria-label={title}>
      <Title headingLevel="h2" size="lg" className="coordination-section">
        {title}
      </Title>
      {children}
    </section>
  );
}

/** A muted note, such as for an empty or truncated list. */
export function Note({ children }: { children: ReactNode }) {
  return <p className="muster-subtle">{children}</p>;
}
