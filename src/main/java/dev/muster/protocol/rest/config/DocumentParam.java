package dev.muster.protocol.rest.config;

import dev.muster.format.parse.Documents;
import jakarta.validation.constraints.Min;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameter that selects one document of a multi-document item, by line number. */
public record DocumentParam(
    @Parameter(
            description =
                "In an item with several documents, selects the document that contains this line")
        @RestQuery
        @Min(1)
        @Nullable Integer line) {
  int selectedLine() {
    return line == null ? Documents.NO_LINE : line;
  }
}
