package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.file.TextFiles;
import dev.muster.format.FormatException;
import dev.muster.format.TextEncoding;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * The metadata in a Nacos export, by file. The YAML is streamed, because it grows with the export:
 * it may exceed the limits of an item, and is too large to build as a tree.
 */
final class NacosMetadata {
  /** The file of Nacos 2: {@code metadata: [{dataId, group, type, appName, desc}]}. */
  static final String FILE = ".metadata.yml";

  /**
   * The file of Nacos 1. It has a line {@code group.dataId.app=name} for each configuration with an
   * application, where the data ID's last dot is written as {@code ~}.
   */
  static final String V1_FILE = ".meta.yml";

  private static final String V1_APPLICATION = ".app=";

  private static final LoadSettings SETTINGS =
      LoadSettings.builder().setCodePointLimit(TransferLimits.MANIFEST_BYTES_MAX).build();

  /** The metadata of one configuration. Unknown fields are empty. */
  record Entry(String type, String description, String application) {
    static final Entry EMPTY = new Entry("", "", "");
  }

  private final Map<String, Entry> entries = new HashMap<>();
  private final Map<String, String> v1Applications = new HashMap<>();

  /** Reads an archive's metadata files, which are optional. */
  static NacosMetadata read(Archive archive) {
    NacosMetadata metadata = new NacosMetadata();
    byte[] yaml = archive.files().get(FILE);
    if (yaml != null) {
      metadata.readYaml(text(FILE, yaml));
    }
    byte[] lines = archive.files().get(V1_FILE);
    if (lines != null) {
      metadata.readV1(text(V1_FILE, lines));
    }
    return metadata;
  }

  /** Returns the metadata for the file {@code group/dataId}. */
  Entry of(String file) {
    Entry entry = entries.get(file);
    if (entry != null) {
      return entry;
    }
    int dot = file.lastIndexOf('.');
    boolean extension = dot > file.indexOf('/');
    String key =
        (extension ? file.substring(0, dot) + '~' + file.substring(dot + 1) : file)
            .replaceFirst("/", ".");
    String application = v1Applications.get(key);
    return application == null ? Entry.EMPTY : new Entry("", "", application);
  }

  private static String text(String file, byte[] content) {
    TransferLimits.checkManifestSize(file, content);
    try {
      return TextEncoding.decode(TextFiles.toPlainUtf8(content), StandardCharsets.UTF_8);
    } catch (FormatException otherCharset) {
      throw new TransferException(file, "The file is not valid UTF-8. Save it as UTF-8.");
    }
  }

  private void readV1(String text) {
    text.lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .forEach(line -> {
          int end = line.indexOf(V1_APPLICATION);
          if (end < 0) {
            throw new TransferException(
                V1_FILE, "The line '" + line + "' is not group.dataId.app=name.");
          }
          v1Applications.put(line.substring(0, end), line.substring(end + V1_APPLICATION.length()));
        });
  }

  private void readYaml(String text) {
    try {
      Iterator<Event> events = new Parse(SETTINGS).parseString(text).iterator();
      while (events.hasNext()) {
        if (events.next() instanceof MappingStartEvent) {
          readRoot(events);
        }
      }
    } catch (MarkedYamlEngineException malformed) {
      String position =
          malformed
              .getProblemMark()
              .map(mark -> "Line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1))
              .orElse("Invalid YAML");
      throw new TransferException(FILE, position + ": " + malformed.getProblem() + ".");
    } catch (YamlEngineException malformed) {
      throw new TransferException(FILE, "Invalid YAML: " + malformed.getMessage() + ".");
    }
  }

  private void readRoot(Iterator<Event> events) {
    for (Event key = events.next(); !(key instanceof MappingEndEvent); key = events.next()) {
      Event value = valueAfter(key, events);
      if (text(key).equals("metadata") && value instanceof SequenceStartEvent) {
        readEntries(events);
      } else {
        skip(value, events);
      }
    }
  }

  private void readEntries(Iterator<Event> events) {
    for (Event event = events.next(); !(event instanceof SequenceEndEvent); event = events.next()) {
      if (event instanceof MappingStartEvent) {
        readEntry(events);
      } else {
        skip(event, events);
      }
    }
  }

  private void readEntry(Iterator<Event> events) {
    Map<String, String> fields = new HashMap<>();
    for (Event key = events.next(); !(key instanceof MappingEndEvent); key = events.next()) {
      Event value = valueAfter(key, events);
      switch (text(key)) {
        case "dataId", "group", "type", "appName", "desc" -> fields.put(text(key), text(value));
        default -> {}
      }
      skip(value, events);
    }
    entries.put(
        fields.getOrDefault("group", "") + '/' + fields.getOrDefault("dataId", ""),
        new Entry(
            fields.getOrDefault("type", ""),
            fields.getOrDefault("desc", ""),
            fields.getOrDefault("appName", "")));
    if (entries.size() > TransferLimits.FILES_MAX) {
      throw new TransferException(
          FILE, "The file lists more than " + TransferLimits.FILES_MAX + " configurations.");
    }
  }

  /** Skips the rest of a key and returns the first event of its value. */
  private static Event valueAfter(Event key, Iterator<Event> events) {
    skip(key, events);
    return events.next();
  }

  /** Returns a scalar's text, or an empty string for null and for collections. */
  private static String text(Event event) {
    if (!(event instanceof ScalarEvent scalar)) {
      return "";
    }
    String text = scalar.getValue();
    return scalar.isPlain() && (text.equals("null") || text.equals("~")) ? "" : text;
  }

  /** Skips to the end of the node that starts with this event. */
  private static void skip(Event begin, Iterator<Event> events) {
    int depth = depthChange(begin);
    while (depth > 0) {
      depth += depthChange(events.next());
    }
  }

  private static int depthChange(Event event) {
    if (event instanceof AliasEvent) {
      throw new TransferException(FILE, "YAML aliases are not supported in Nacos metadata.");
    }
    if (event instanceof MappingStartEvent || event instanceof SequenceStartEvent) {
      return 1;
    }
    return event instanceof MappingEndEvent || event instanceof SequenceEndEvent ? -1 : 0;
  }
}
