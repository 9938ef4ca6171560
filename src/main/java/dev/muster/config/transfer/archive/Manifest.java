package dev.muster.config.transfer.archive;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.muster.config.ConfigLimits;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.file.TextFiles;
import dev.muster.store.core.Bytes;
import dev.muster.store.hash.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** An export's {@code muster.json}. The field {@code muster} is the format's version. */
record Manifest(int muster, String namespace, long revision, List<Item> items) {
  static final int VERSION = 1;

  private static final Pattern VERSION_FIELD = Pattern.compile("\"muster\"\\s*:\\s*\\d");

  /** An item and the file that holds its content. The checksum only shows whether it was edited. */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  record Item(
      String name,
      String file,
      String contentType,
      String sha256,
      String owner,
      String description,
      SortedMap<String, String> labels) {

    static Item of(Bundle.Item item, String file) {
      ItemMetadata metadata = item.metadata();
      return new Item(
          item.name(),
          file,
          item.content().type(),
          checksum(item.content().data()),
          metadata.owner(),
          metadata.description(),
          metadata.labels());
    }

    boolean isEdited(Bytes content) {
      return !sha256.isEmpty() && !sha256.equals(checksum(content));
    }

    ItemMetadata metadata() {
      return new ItemMetadata(owner, description, labels);
    }
  }

  private static final ObjectMapper WRITER =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  byte[] toJson() {
    return toJson(this);
  }

  static byte[] toJson(Object value) {
    try {
      return WRITER.writeValueAsBytes(value);
    } catch (JacksonException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether a file has the version field of a manifest, whatever else it has. */
  static boolean resembles(byte[] json) {
    return json.length <= TransferLimits.MANIFEST_BYTES_MAX
        && VERSION_FIELD
            .matcher(new String(TextFiles.toPlainUtf8(json), StandardCharsets.UTF_8))
            .find();
  }

  static Manifest read(String file, byte[] json) {
    TransferLimits.checkManifestSize(file, json);
    Reader reader = new Reader(file);
    JsonStream.read(file, json, reader::manifest);
    return reader.manifest();
  }

  /**
   * Reads the fields in file order. Muster writes the version first, so a newer version is reported
   * before its unknown fields.
   */
  private static final class Reader {
    private final String file;
    private final List<Item> items = new ArrayList<>();
    private int version;
    private String namespace = "";
    private long revision;
    private boolean hasItems;

    Reader(String file) {
      this.file = file;
    }

    Manifest manifest() {
      if (version != VERSION) {
        throw unsupportedVersion("(none)");
      }
      if (!hasItems) {
        throw malformed("The field \"items\" is missing.");
      }
      return new Manifest(version, namespace, revision, items);
    }

    void manifest(JsonStream json) throws IOException {
      if (!json.isObject()) {
        throw malformed("The manifest must be a JSON object.");
      }
      json.forEachMember((name, value) -> {
        switch (name) {
          case "muster" -> version(value);
          case "namespace" -> namespace = text(name, value);
          case "revision" -> revision = value.number(0);
          case "items" -> items(value);
          default -> throw unknownField(name);
        }
      });
    }

    private void version(JsonStream json) throws IOException {
      version = (int) json.number(0);
      if (version != VERSION) {
        throw unsupportedVersion(version == 0 ? "(none)" : "" + version);
      }
    }

    private void items(JsonStream json) throws IOException {
      if (!json.isArray()) {
        throw malformed("The field \"items\" must be an array.");
      }
      hasItems = true;
      json.forEachElement(item -> {
        if (items.size() == TransferLimits.FILES_MAX) {
          throw malformed("The manifest lists more than " + TransferLimits.FILES_MAX + " items.");
        }
        items.add(item(item));
      });
    }

    private Item item(JsonStream json) throws IOException {
      String path = "items[" + items.size() + "]";
      if (!json.isObject()) {
        throw malformed(path + " must be a JSON object.");
      }
      Map<String, String> texts = new HashMap<>();
      SortedMap<String, String> labels = new TreeMap<>();
      json.forEachMember((name, value) -> {
        String fieldPath = path + '.' + name;
        switch (name) {
          case "name", "file", "contentType", "sha256", "owner", "description" ->
              texts.put(name, text(fieldPath, value));
          case "labels" -> labels(fieldPath, value, labels);
          default -> throw unknownField(fieldPath);
        }
      });
      for (String required : List.of("name", "file", "contentType")) {
        if (!texts.containsKey(required)) {
          throw malformed(path + " is missing \"" + required + "\".");
        }
      }
      return new Item(
          texts.getOrDefault("name", ""),
          texts.getOrDefault("file", ""),
          texts.getOrDefault("contentType", ""),
          texts.getOrDefault("sha256", ""),
          texts.getOrDefault("owner", ""),
          texts.getOrDefault("description", ""),
          labels);
    }

    private void labels(String path, JsonStream json, SortedMap<String, String> labels)
        throws IOException {
      if (!json.isObject()) {
        throw malformed(path + " must be a JSON object.");
      }
      json.forEachMember((name, value) -> {
        if (labels.size() == ConfigLimits.LABELS_MAX) {
          throw malformed(path + " has more than " + ConfigLimits.LABELS_MAX + " labels.");
        }
        labels.put(name, text(path + '.' + name, value));
      });
    }

    private String text(String path, JsonStream json) throws IOException {
      String text = json.text();
      if (text == null) {
        throw malformed(path + " must be a string.");
      }
      return text;
    }

    private TransferException unsupportedVersion(String version) {
      return malformed(
          "The archive has version " + version + "; this server supports version " + VERSION + ".");
    }

    private TransferException unknownField(String path) {
      return malformed("Unknown field \"" + path + "\" for version " + VERSION + ".");
    }

    private TransferException malformed(String message) {
      return new TransferException(file, message);
    }
  }

  private static String checksum(Bytes content) {
    return Sha256.hex(content.array());
  }
}
