package dev.muster.protocol.rest.openapi;

import io.quarkus.arc.Unremovable;
import io.quarkus.smallrye.openapi.runtime.OpenApiConstants;
import io.quarkus.smallrye.openapi.runtime.OpenApiDocumentService;
import io.smallrye.openapi.runtime.io.Format;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the OpenAPI document as the build wrote it, and reads it only when it is first requested.
 *
 * <p>Quarkus would parse the document at every start and encode it again in both formats, in order
 * to apply run-time filters. Muster has none, and that work is a quarter of the main thread's.
 */
@Singleton
@Alternative
@Priority(1)
@Unremovable // Quarkus finds it by a lookup, not by injection.
class PrebuiltDocument extends OpenApiDocumentService {
  private final Map<Format, byte[]> documents = new ConcurrentHashMap<>();

  @SuppressWarnings("StaticAssignmentInConstructor") // The field is the library's only hook.
  PrebuiltDocument() {
    // The superclass parses the document if this loader has it. That method cannot be overridden.
    OpenApiConstants.classLoader = ClassLoader.getPlatformClassLoader();
  }

  @Override
  public byte[] getDocument(String documentName, Format format) {
    return documents.computeIfAbsent(format, PrebuiltDocument::read);
  }

  private static byte[] read(Format format) {
    String resource = "/" + OpenApiConstants.BASE_NAME + "." + format;
    try (InputStream in = PrebuiltDocument.class.getResourceAsStream(resource)) {
      return Objects.requireNonNull(in, resource).readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
