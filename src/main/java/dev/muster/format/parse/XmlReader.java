package dev.muster.format.parse;

import dev.muster.format.FormatException;
import dev.muster.format.Problem;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.ScalarType;
import dev.muster.format.Value.Sequence;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.stream.Location;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Parses XML 1.0 with namespaces and only the five predefined entities. A DOCTYPE is ignored, and
 * nothing is fetched.
 *
 * <p>An element with only text is a scalar. Any other element is a mapping of its attributes
 * ({@code @name}), its children (a sequence if a name repeats) and its trimmed text ({@code
 * #text}). The root element is the only member of the document.
 */
final class XmlReader {
  private static final String TEXT = "#text";

  /** Matches namespace errors, which the JDK reports as message keys instead of sentences. */
  private static final Pattern NAMESPACES =
      Pattern.compile("REC-xml-names-\\d+#(\\w+)\\?(.*)", Pattern.DOTALL);

  private static final Pattern ENCODING =
      Pattern.compile("<\\?xml\\s[^>]*?encoding\\s*=\\s*[\"']([A-Za-z][\\w.-]*)");

  private final SourceText source;
  private final XMLStreamReader reader;
  private final SizeCounter count = new SizeCounter();

  private XmlReader(SourceText source, XMLStreamReader reader) {
    this.source = source;
    this.reader = reader;
  }

  static Value read(SourceText source) {
    // Uses the JDK's parser, because others on the class path have different settings.
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    factory.setProperty(XMLInputFactory.IS_COALESCING, true);
    factory.setXMLResolver((publicId, systemId, baseUri, namespace) -> {
      throw new XMLStreamException("External entities are not read.");
    });
    try {
      XMLStreamReader reader = factory.createXMLStreamReader(new StringReader(source.text()));
      return new XmlReader(source, reader).document();
    } catch (XMLStreamException e) {
      throw new FormatException(problem(source, e));
    }
  }

  /**
   * Converts a parser error. Its position is after the faulty tag or entity, so it is moved back.
   */
  private static Problem problem(SourceText source, XMLStreamException e) {
    Location location = e.getLocation();
    int line = location == null ? 1 : Math.max(1, location.getLineNumber());
    int column = location == null ? 1 : Math.max(1, location.getColumnNumber());
    int offset = Math.min(source.text().length(), source.lineStart(line) + column - 1);
    String message = String.valueOf(e.getMessage());
    int messageStart = message.indexOf("Message: ");
    message = messageStart < 0 ? message : message.substring(messageStart + "Message: ".length());
    Matcher namespaces = NAMESPACES.matcher(message);
    if (namespaces.find()) {
      boolean isDuplicate = namespaces.group(1).startsWith("AttributeN");
      String names = namespaces.group(2);
      int tag = source.text().lastIndexOf('<', offset);
      return source.problem(
          isDuplicate
              ? findDuplicate(source.text(), tag, names.substring(names.indexOf('&') + 1))
              : tag,
          (isDuplicate ? "Duplicate attribute" : "Undeclared namespace prefix")
              + ": "
              + names.replace("&", ", ")
              + ".");
    }
    if (message.startsWith("The entity ")) {
      offset = source.text().lastIndexOf('&', offset);
    }
    return source.problem(offset, ParserMessages.of(message));
  }

  /**
   * Returns the offset of an attribute's second occurrence, or the tag's offset if there is none.
   */
  private static int findDuplicate(String text, int tag, String attribute) {
    Matcher found = Pattern.compile("\\s(" + Pattern.quote(attribute) + ")\\s*=").matcher(text);
    return found.find(tag) && found.find() ? found.start(1) : tag;
  }

  /** Rejects UTF-8 text that a consumer would garble by following its XML declaration. */
  static void checkDeclaredEncoding(SourceText source) {
    Matcher declared = ENCODING.matcher(source.text());
    if (!declared.lookingAt()) {
      return;
    }
    String name = declared.group(1);
    if (!Charset.isSupported(name)
        || !new String(source.text().getBytes(StandardCharsets.UTF_8), Charset.forName(name))
            .equals(source.text())) {
      throw source.error(
          declared.start(1),
          "The XML declaration specifies " + name + ", but the content is UTF-8.");
    }
  }

  private Value document() throws XMLStreamException {
    Map<String, Member> root = new LinkedHashMap<>();
    while (reader.hasNext()) {
      int event = reader.next();
      if (event == XMLStreamConstants.DTD && source.text().contains("<!ENTITY")) {
        throw source.error(
            Math.max(0, source.text().indexOf("<!DOCTYPE")),
            "A DOCTYPE must not declare entities.");
      }
      if (event == XMLStreamConstants.START_ELEMENT) {
        String name = name(reader.getPrefix(), reader.getLocalName());
        Span span = currentTagSpan();
        root.put(name, new Member(span, element(span, 1)));
      }
    }
    return new Mapping(root, false, Span.ofLine(1, 1));
  }

  private Value element(Span span, int depth) throws XMLStreamException {
    count.add(1, depth, span);
    Map<String, List<Member>> parts = new LinkedHashMap<>();
    attributes(span, parts, depth);
    StringBuilder text = new StringBuilder();
    int event = reader.next();
    while (event != XMLStreamConstants.END_ELEMENT) {
      switch (event) {
        case XMLStreamConstants.START_ELEMENT -> {
          String name = name(reader.getPrefix(), reader.getLocalName());
          Span childSpan = currentTagSpan();
          add(parts, name, new Member(childSpan, element(childSpan, depth + 1)));
        }
        case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA ->
            text.append(reader.getText());
        case XMLStreamConstants.ENTITY_REFERENCE ->
            throw new FormatException(
                currentTagSpan(), "The entity &" + reader.getLocalName() + "; is not defined.");
        default -> {}
      }
      event = reader.next();
    }
    Scalar ownText = new Scalar(ScalarType.STRING, text.toString().strip(), span);
    if (parts.isEmpty()) {
      return ownText;
    }
    if (!ownText.text().isEmpty()) {
      count.add(1, depth + 1, span);
      add(parts, TEXT, new Member(span, ownText));
    }
    return toMapping(parts, span);
  }

  private void attributes(Span span, Map<String, List<Member>> parts, int depth) {
    for (int i = 0; i < reader.getNamespaceCount(); i++) {
      String prefix = reader.getNamespacePrefix(i);
      String name = prefix == null || prefix.isEmpty() ? "@xmlns" : "@xmlns:" + prefix;
      attribute(name, String.valueOf(reader.getNamespaceURI(i)), span, parts, depth);
    }
    for (int i = 0; i < reader.getAttributeCount(); i++) {
      String name = "@" + name(reader.getAttributePrefix(i), reader.getAttributeLocalName(i));
      attribute(name, reader.getAttributeValue(i), span, parts, depth);
    }
  }

  private void attribute(
      String name, String value, Span span, Map<String, List<Member>> parts, int depth) {
    count.add(1, depth + 1, span);
    add(parts, name, new Member(span, new Scalar(ScalarType.STRING, value, span)));
  }

  private static Mapping toMapping(Map<String, List<Member>> parts, Span span) {
    Map<String, Member> members = new LinkedHashMap<>();
    parts.forEach((name, all) -> {
      Member first = all.get(0);
      Value value =
          all.size() == 1
              ? first.value()
              : new Sequence(all.stream().map(Member::value).toList(), false, first.name());
      members.put(name, new Member(first.name(), value));
    });
    return new Mapping(members, false, span);
  }

  private static void add(Map<String, List<Member>> parts, String name, Member member) {
    parts.computeIfAbsent(name, key -> new ArrayList<>(1)).add(member);
  }

  private static String name(String prefix, String local) {
    return prefix == null || prefix.isEmpty() ? local : prefix + ":" + local;
  }

  /**
   * Returns the span of the last tag. The parser reports only its end, but a tag cannot contain
   * {@code <}.
   */
  private Span currentTagSpan() {
    int end = Math.min(reader.getLocation().getCharacterOffset(), source.text().length());
    int start = Math.max(0, source.text().lastIndexOf('<', Math.max(0, end - 1)));
    return source.span(start, end);
  }
}
