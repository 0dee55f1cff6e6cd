package dev.quoin.kv.backup.s3;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** An element of an XML response. */
record Xml(Element element) {
  /** Returns the root element, or null if the body is not a complete document with that root. */
  static @Nullable Xml parse(byte[] body, String root) {
    try {
      DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
      factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
      DocumentBuilder builder = factory.newDocumentBuilder();
      // Without a handler the parser prints to standard error.
      builder.setErrorHandler(new DefaultHandler());
      Element found = builder.parse(new ByteArrayInputStream(body)).getDocumentElement();
      return found.getTagName().equals(root) ? new Xml(found) : null;
    } catch (SAXException | IOException e) {
      return null;
    } catch (ParserConfigurationException e) {
      throw KvException.notApplied(ErrorCode.UNSUPPORTED, "this JVM has no suitable XML parser", e);
    }
  }

  List<Xml> all(String name) {
    NodeList nodes = element.getElementsByTagName(name);
    return IntStream.range(0, nodes.getLength())
        .mapToObj(i -> new Xml((Element) nodes.item(i)))
        .toList();
  }

  /** Returns the text of the first element of this name, or the empty string. */
  String text(String name) {
    List<Xml> found = all(name);
    return found.isEmpty() ? "" : found.get(0).element.getTextContent();
  }
}
