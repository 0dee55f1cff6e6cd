package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.spi.internal.ByteOrderMark;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;

/** Converts text input to UTF-8 according to its byte-order mark (BOM). */
public final class TextInput {
  private TextInput() {}

  /** Strips the BOM, if any, and transcodes UTF-16 to UTF-8. Other input is passed through. */
  public static InputStream utf8(InputStream in) throws IOException {
    PushbackInputStream file = new PushbackInputStream(in, ByteOrderMark.MAX_BYTES);
    byte[] start = file.readNBytes(ByteOrderMark.MAX_BYTES);
    ByteOrderMark mark = ByteOrderMark.of(start);
    file.unread(start, mark.length(), start.length - mark.length());
    return mark.charset().equals(UTF_8) ? file : new Decoded(file, mark.charset());
  }

  /** Returns whether the first {@code length} bytes are valid UTF-8. */
  public static boolean isUtf8(byte[] bytes, int length) {
    int ascii = 0;
    while (ascii < length && bytes[ascii] >= 0) {
      ascii++;
    }
    try {
      return ascii == length
          || UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(bytes, ascii, length - ascii))
              .hasRemaining();
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  private static final class Decoded extends InputStream {
    private final Reader reader;
    private final char[] characters = new char[1 << 13];
    private InputStream decoded = InputStream.nullInputStream();

    Decoded(InputStream in, Charset charset) {
      // An explicit decoder reports malformed input instead of replacing it.
      this.reader = new InputStreamReader(in, charset.newDecoder());
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] to, int from, int length) throws IOException {
      int read = decoded.read(to, from, length);
      while (read < 0) {
        int next;
        try {
          next = reader.read(characters);
        } catch (CharacterCodingException e) {
          throw new UsageException(
              "the file starts with a UTF-16 byte-order mark but is not valid UTF-16; save it as"
                  + " UTF-8");
        }
        if (next < 0) {
          return -1;
        }
        decoded = new ByteArrayInputStream(new String(characters, 0, next).getBytes(UTF_8));
        read = decoded.read(to, from, length);
      }
      return read;
    }

    @Override
    public void close() throws IOException {
      reader.close();
    }
  }
}
