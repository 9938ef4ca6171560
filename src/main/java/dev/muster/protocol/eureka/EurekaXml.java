package dev.muster.protocol.eureka;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import javax.xml.stream.XMLStreamWriter;

/**
 * Translates between Eureka's XML and its JSON, where {@code @name} is an attribute, {@code $} is
 * text and an array is a repeated element. Metadata keys are element names with XStream's escapes.
 */
final class EurekaXml {
  private static final JsonFactory JSON = new JsonFactory();
  private static final String METADATA = "metadata";
  private static final Pattern UNSAFE_IN_NAME = Pattern.compile("^[^A-Za-z]|[^A-Za-z0-9.-]");
  private static final Pattern ESCAPE = Pattern.compile("__|_-|_\\.(\\p{XDigit}{4})");
  private static final Pattern UNSAFE_IN_TEXT = Pattern.compile("[\\x{FFFE}\\x{FFFF}]");

  private EurekaXml() {}

  static JsonNode toJson(byte[] xml) {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
    try {
      XMLStreamReader reader = factory.createXMLStreamReader(new ByteArrayInputStream(xml));
      reader.nextTag(); // Fails on a document type declaration.
      return JsonNodeFactory.instance.objectNode().set(reader.getLocalName(), read(reader, 1));
    } catch (XMLStreamException malformed) {
      throw new MusterException(
          ErrorCode.MALFORMED_BODY, "The request body is not valid XML: " + malformed.getMessage());
    }
  }

  private static JsonNode read(XMLStreamReader reader, int depth) throws XMLStreamException {
    if (depth > Json.DEPTH_MAX) {
      throw new XMLStreamException("Elements are nested too deeply.");
    }
    ObjectNode element = JsonNodeFactory.instance.objectNode();
    for (int i = 0; i < reader.getAttributeCount(); i++) {
      element.put("@" + reader.getAttributeLocalName(i), reader.getAttributeValue(i));
    }
    StringBuilder content = new StringBuilder();
    while (reader.next() != XMLStreamConstants.END_ELEMENT) {
      if (reader.isStartElement()) {
        element.set(unescape(reader.getLocalName()), read(reader, depth + 1));
      } else if (reader.isCharacters()) {
        content.append(reader.getText());
      }
    }
    String text = content.toString();
    if (element.isEmpty()) {
      return TextNode.valueOf(text);
    }
    return text.isBlank() ? element : element.put("$", text);
  }

  /** Streams a document to XML. Attributes must come first in each object. */
  static byte[] fromJson(byte[] json) {
    var bytes = new ByteArrayOutputStream(json.length);
    try (JsonParser parser = JSON.createParser(json)) {
      XMLStreamWriter writer =
          XMLOutputFactory.newDefaultFactory()
              .createXMLStreamWriter(new OutputStreamWriter(bytes, StandardCharsets.UTF_8));
      parser.nextToken();
      writeMembers(parser, writer, false);
      writer.flush();
    } catch (IOException | XMLStreamException impossible) {
      throw new IllegalStateException(impossible);
    }
    return bytes.toByteArray();
  }

  private static void writeMembers(JsonParser parser, XMLStreamWriter writer, boolean isMetadata)
      throws IOException, XMLStreamException {
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      if (parser.nextToken() == JsonToken.START_ARRAY) {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          writeElement(parser, writer, name);
        }
      } else if (isMetadata) {
        writeElement(parser, writer, escape(name));
      } else if (name.startsWith("@")) {
        writer.writeAttribute(name.substring(1), parser.getText());
      } else if (name.equals("$")) {
        writer.writeCharacters(parser.getText());
      } else {
        writeElement(parser, writer, name.equals("overriddenStatus") ? "overriddenstatus" : name);
      }
    }
  }

  private static void writeElement(JsonParser parser, XMLStreamWriter writer, String name)
      throws IOException, XMLStreamException {
    writer.writeStartElement(name);
    if (parser.isExpectedStartObjectToken()) {
      writeMembers(parser, writer, name.equals(METADATA));
    } else {
      writer.writeCharacters(UNSAFE_IN_TEXT.matcher(parser.getText()).replaceAll("?"));
    }
    writer.writeEndElement();
  }

  private static String escape(String key) {
    return UNSAFE_IN_NAME
        .matcher(key)
        .replaceAll(match ->
            switch (match.group()) {
              case "_" -> "__";
              case "$" -> "_-";
              default ->
                  match
                      .group()
                      .chars()
                      .mapToObj(unit -> "_." + HexFormat.of().toHexDigits((char) unit))
                      .collect(Collectors.joining());
            });
  }

  private static String unescape(String name) {
    return ESCAPE
        .matcher(name)
        .replaceAll(match ->
            Matcher.quoteReplacement(
                switch (match.group()) {
                  case "__" -> "_";
                  case "_-" -> "$";
                  default -> Character.toString(HexFormat.fromHexDigits(match.group(1)));
                }));
  }
}
