package dev.muster.protocol.rest.config;

import dev.muster.error.MusterException;
import dev.muster.format.FormatException;
import dev.muster.protocol.http.MediaTypes;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The charset of a request's body, for callers that let the item's name decide its type. */
public record CharsetParam(
    @Parameter(
            description =
                "The body's charset, such as `ISO-8859-1` or `GBK`, which is added to its content"
                    + " type. Default: the one in `Content-Type`, or the byte order mark's, or UTF-8")
        @RestQuery
        @Nullable String charset) {

  /** Returns the current request's content type, with this charset. */
  String contentType(String item) {
    String type = MediaTypes.ofContent(ConfigHttp.contentType());
    try {
      return charset == null ? type : ItemChanges.withCharset(item, type, charset);
    } catch (FormatException unsupported) {
      throw MusterException.invalidParameter("charset", ItemChanges.CHARSET_RULE);
    }
  }
}
