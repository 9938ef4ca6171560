import {
  Breadcrumb,
  BreadcrumbItem,
  Flex,
  FlexItem,
  PageSection,
  Title,
} from "@patternfly/react-core";
import { useEffect, type ReactNode } from "react";
import { Link } from "react-router";
import { FilteredNote } from "./FilteredNote";

/** The layout of a page: breadcrumbs, title, actions and content. */
export function Screen({
  title,
  breadcrumbs = [],
  labels,
  actions,
  lists,
  children,
}: {
  title: string;
  /** The ancestor pages, outermost first, as pairs of label and URL. */
  breadcrumbs?: readonly (readonly [string, string])[];
  /** Shown beside the title. */
  labels?: ReactNode;
  actions?: ReactNode;
  /** The address of the collection that the page lists, which the user's grants may filter. */
  lists?: string;
  children: ReactNode;
}) {
  useEffect(() => {
    document.title = `${title} · Muster`;
  }, [title]);
  return (
    <>
      <PageSection hasBodyWrapper={false} className="muster-head">
        {breadcrumbs.length > 0 && (
          <Breadcrumb>
            {breadcrumbs.map(([name, to]) => (
              <BreadcrumbItem
                key={to}
                render={({ className }) => (
                  <Link className={className} to={to}>
                    {name}
                  </Link>
                )}
              />
            ))}
            <BreadcrumbItem isActive>{title}</BreadcrumbItem>
          </Breadcrumb>
        )}
        <Flex alignItems={{ default: "alignItemsCenter" }} rowGap={{ default: "rowGapSm" }}>
          <FlexItem>
            <Title headingLevel="h1" className="muster-title">
              {title}
            </Title>
          </FlexItem>
          {labels && <FlexItem>{labels}</FlexItem>}
          {actions && <FlexItem align={{ default: "alignRight" }}>{actions}</FlexItem>}
        </Flex>
        {lists !== undefined && <FilteredNote collection={lists} />}
      </PageSection>
      <PageSection hasBodyWrapper={false} isFilled>
        {children}
      </PageSection>
    </>
  );
}
