package dev.muster.format.parse;

import static java.nio.charset.StandardCharsets.UTF_16;

import dev.muster.format.FormatException;
import dev.muster.format.Property;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Reads properties files as Spring Boot does, where {@code hosts[]=a,b} is a list. */
public final class SpringProperties {
  private static final Pattern LIST_SEPARATOR = Pattern.compile("(?<!\\\\),");
  private static final Pattern XML_DECLARATION = Pattern.compile("^<\\?xml\\s[^>]*>");

  private SpringProperties() {}

  /**
   * Returns the properties of each document, with the positions of their values.
   *
   * @throws FormatException if the text is malformed or exceeds a limit
   */
  public static List<Map<String, Property>> read(SourceText source) {
    SizeCounter count = new SizeCounter();
    return ParseLimit.call(
        source,
        () ->
            PropertiesReader.allEntries(source).stream()
                .map(entries -> document(source, entries, count))
                .toList());
  }

  /** Reads the XML form from decoded text, whichever encoding its XML declaration names. */
  public static List<Map<String, Property>> readXml(SourceText source) {
    // The JDK's parser for this form fails on an emoji in UTF-8.
    return readXml(XML_DECLARATION.matcher(source.text()).replaceFirst("").getBytes(UTF_16));
  }

  /** Reads the XML form of {@link Properties}. Any other XML file has no documents. */
  public static List<Map<String, Property>> readXml(byte[] content) {
    Properties xml = new Properties();
    try {
      xml.loadFromXML(new ByteArrayInputStream(content));
    } catch (IOException otherXml) {
      return List.of();
    }
    Map<String, Property> properties = new LinkedHashMap<>();
    for (String key : new TreeSet<>(xml.stringPropertyNames())) {
      put(properties, key, xml.getProperty(key), Span.ofLine(0, 0));
    }
    return List.of(properties);
  }

  private static Map<String, Property> document(
      SourceText source, List<PropertiesReader.Entry> entries, SizeCounter count) {
    Map<String, Property> properties = new LinkedHashMap<>();
    for (PropertiesReader.Entry entry : entries) {
      String key = entry.key().trim();
      Span span = source.span(entry.valueStart(), entry.valueEnd());
      if (key.endsWith("[]")) {
        String[] elements =
            LIST_SEPARATOR.split(source.text().substring(span.start(), span.end()), -1);
        int last = elements.length - 1;
        int size = last > 0 && elements[last].isEmpty() ? last : elements.length;
        count.add(size, 1, span);
        count.addChars((long) size * key.length(), span);
        for (int i = 0; i < size; i++) {
          String element = key.substring(0, key.length() - 1) + i + "]";
          put(properties, element, unescape(elements[i]), span);
        }
      } else if (!key.isEmpty()) {
        put(properties, key, entry.value(), span);
      }
    }
    return properties;
  }

  private static String unescape(String value) {
    return PropertiesReader.allEntries(new SourceText("key=" + value)).get(0).get(0).value();
  }

  private static void put(Map<String, Property> into, String key, String value, Span span) {
    into.put(key, new Property(key, value, Property.ValueKind.STRING, span.line(), span.column()));
  }
}
