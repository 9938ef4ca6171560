package dev.muster.config.harm;

/** What a refusal may tell its reader. It can always name the items of the reader's own change. */
public interface RefusalReader {
  /** For a text that is stored or logged, and so has readers with any rights. */
  RefusalReader NONE = new RefusalReader() {};

  /** Returns whether the reader may see an item's content. */
  default boolean showsContent(String item) {
    return false;
  }

  /** Returns whether the reader may know of an application. */
  default boolean showsApplication(String name) {
    return false;
  }

  /** Returns whether the reader may learn an application's credentials and their grants. */
  default boolean showsCredentials(String application) {
    return false;
  }
}
