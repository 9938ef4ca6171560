package dev.muster.protocol.rest.config;

import dev.muster.error.MusterException;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.store.replicated.write.Precondition;
import jakarta.validation.constraints.Min;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters that select one document of a multi-document item. */
public record DocumentParam(
    @Parameter(
            description =
                "Selects a document by its profiles, such as `qa`, or `*` for the one without any")
        @RestQuery
        @Nullable String document,
    @Parameter(
            description =
                "Selects the document that contains this line. A write then needs `If-Match`"
                    + " with the item's revision")
        @RestQuery
        @Min(1)
        @Nullable Integer line) {
  DocumentChoice forRead() {
    if (document != null && line != null) {
      throw MusterException.invalidParameter("line", "cannot be combined with 'document'");
    }
    return new DocumentChoice(document, line);
  }

  DocumentChoice forWrite(Precondition precondition) {
    DocumentChoice choice = forRead();
    if (line != null && !(precondition instanceof Precondition.Modified)) {
      throw MusterException.invalidParameter(
          "line",
          "needs If-Match with the item's revision, because lines move. Or name the document by"
              + " its profiles, as in document=qa");
    }
    return choice;
  }
}
