package dev.quoin.kv.opener.serialization;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class SerializationCodecTest {
  record Order(String id, List<Object> lines) implements Serializable {}

  /** Records that its code has run. */
  static final class Gadget implements Serializable {
    private static final long serialVersionUID = 1;
    static volatile boolean hasRun;

    private void readObject(ObjectInputStream in) {
      hasRun = true;
    }
  }

  private static SerializationCodec codec(String... patterns) {
    return SerializationCodec.of(
        SerializationCodecTest.class.getClassLoader(), List.of(patterns), "the.setting");
  }

  private final SerializationCodec trusting = codec("dev.quoin.**");

  @Test
  void jdkValueTypesRoundTripWithoutAnAllowList() {
    for (Object value :
        List.of(
            "",
            "Grüße",
            "\uD800",
            new byte[] {0, 1},
            Long.MIN_VALUE,
            1,
            new int[][] {{1}},
            Arrays.asList(1, "a"),
            new BigDecimal("1.50"),
            ZonedDateTime.parse("2030-01-01T00:00Z[Europe/Paris]"),
            new HashMap<>(Map.of(new UUID(1, 2), Set.of(TimeUnit.DAYS))),
            new ConcurrentHashMap<>(Map.of(1, 2)))) {
      assertThat(codec().decode(codec().encode(value))).isEqualTo(value);
    }
  }

  @Test
  void anUntrustedClassIsRejectedBeforeItsCodeRuns() {
    Object order = new Order("a", List.of(new Gadget[] {new Gadget()}, "b"));
    SerializationCodec orders = codec(Order.class.getName());
    assertThatThrownBy(() -> orders.encode(order)).hasMessageContainingAll("Gadget", "the.setting");
    assertThatThrownBy(() -> orders.decode(trusting.encode(order)))
        .hasMessageContainingAll("Gadget", "the.setting");
    assertThat(Gadget.hasRun).isFalse();
    assertThat(trusting.decode(trusting.encode(order))).isInstanceOf(Order.class);
    assertThat(Gadget.hasRun).isTrue();
  }

  @Test
  void deserializationRejectsDynamicProxies() {
    Object proxy =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Runnable.class},
            (InvocationHandler & Serializable) (self, method, arguments) -> 0);
    Bytes bytes = codec("*").encode(proxy);
    assertThatThrownBy(() -> trusting.decode(bytes))
        .hasMessageContaining("java.lang.reflect.Proxy");
  }

  @Test
  void malformedInputIsRejectedWithoutExhaustingMemory() {
    byte[] huge = trusting.encode(new long[0]).toByteArray();
    ByteBuffer.wrap(huge).putInt(huge.length - 4, Integer.MAX_VALUE - 8);
    Object deep = "end";
    for (int i = 0; i < 100_000; i++) {
      deep = new Object[] {deep};
    }
    Object tooDeep = deep;
    assertThatThrownBy(() -> trusting.encode(tooDeep)).isInstanceOf(KvException.class);
    for (Bytes bytes :
        List.of(Bytes.EMPTY, utf8("{}"), Bytes.copyOf(huge), trusting.encode(1).slice(0, 20))) {

      assertThatThrownBy(() -> trusting.decode(bytes)).isInstanceOf(KvException.class);
    }
    assertThatThrownBy(() -> trusting.encode(List.of(Optional.empty())))
        .hasMessageContaining("java.util.Optional is not serializable");
  }

  record OfferA(String item, long price) implements Serializable {}

  record OfferB(String item, long cents) implements Serializable {}

  record OfferC(String item, long price, String currency) implements Serializable {}

  record OfferD(long price, String item) implements Serializable {}

  static class ItemA implements Serializable {
    private static final long serialVersionUID = 1;
  }

  static final class ItemB implements Serializable {
    private static final long serialVersionUID = 1;
    int added;
  }

  static final class ItemC extends ItemA {
    private static final long serialVersionUID = 1;
  }

  /** Returns what an earlier release wrote, in which class {@code now} looked like the value's. */
  private Bytes writtenAs(Class<?> now, Object value) {
    String stream =
        new String(trusting.encode(List.of(value)).toByteArray(), StandardCharsets.ISO_8859_1);
    return Bytes.copyOf(
        stream
            .replace(value.getClass().getName(), now.getName())
            .getBytes(StandardCharsets.ISO_8859_1));
  }

  @Test
  void aValueWhoseClassHasChangedIsRejectedOnlyOnRequest() {
    SerializationCodec exact = trusting.rejectingChangedClasses();
    OfferA offer = new OfferA("lamp", 1);
    for (Bytes bytes :
        List.of(
            writtenAs(OfferB.class, offer),
            writtenAs(OfferC.class, offer),
            writtenAs(ItemB.class, new ItemA()),
            writtenAs(ItemC.class, new ItemA()))) {
      assertThat(trusting.decode(bytes)).isInstanceOf(List.class);
      assertThatThrownBy(() -> exact.decode(bytes)).hasCauseInstanceOf(InvalidClassException.class);
    }
    assertThat(exact.decode(writtenAs(OfferD.class, offer)))
        .isEqualTo(List.of(new OfferD(1, "lamp")));
    assertThat(exact.decode(exact.encode(new ItemC[] {new ItemC()}))).isInstanceOf(ItemC[].class);
  }

  static class Audited {
    final System.Logger log = System.getLogger("audit");
    final Object lock = new Object();
    final DateTimeFormatter format = DateTimeFormatter.ISO_DATE;
    final List<Object> notes = new ArrayList<>();
    int revision = 1;
  }

  static class Invoice extends Audited implements Serializable {
    private static final long serialVersionUID = 1;

    Invoice(int revision) {
      this.revision = revision;
    }
  }

  static final class Receipt implements Serializable {
    private static final long serialVersionUID = 1;
  }

  static final class Hashed extends Invoice {
    private static final long serialVersionUID = 1;
    final boolean hasConstantHash;

    Hashed(int revision, boolean hasConstantHash) {
      super(revision);
      this.hasConstantHash = hasConstantHash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Hashed that && that.revision == revision;
    }

    @Override
    public int hashCode() {
      return hasConstantHash ? 0 : revision;
    }
  }

  static final class SelfWritten extends Audited implements Serializable {
    private static final long serialVersionUID = 1;

    private void writeObject(ObjectOutputStream out) throws IOException {
      out.defaultWriteObject();
      out.writeInt(revision);
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
      in.defaultReadObject();
      revision = in.readInt();
    }
  }

  @Test
  void inheritedFieldsComeBackWhereverTheirObjectIsInTheValue() throws Exception {
    Invoice outer = new Invoice(2);
    outer.notes.addAll(List.of(outer, new Invoice(3)));
    Object value = Map.of("invoices", new HashSet<>(Set.of(outer)));
    for (SerializationCodec codec : List.of(trusting, trusting.rejectingChangedClasses())) {
      Map<?, ?> read = (Map<?, ?>) codec.decode(codec.encode(value));
      Invoice copy = (Invoice) ((Set<?>) read.get("invoices")).iterator().next();
      assertThat(copy.revision).isEqualTo(2);
      assertThat(copy.notes.get(0)).isSameAs(copy);
      assertThat(((Invoice) copy.notes.get(1)).revision).isEqualTo(3);
    }
    byte[] bytes = trusting.encode(outer).toByteArray();
    try (ObjectInputStream plain = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
      assertThat(plain.readObject()).isInstanceOf(Invoice.class);
    }
  }

  @Test
  void valueWhoseInheritedFieldsCannotBeRestoredIsRejected() {
    Invoice unserializable = new Invoice(1);
    unserializable.notes.add(Optional.empty());
    assertThatThrownBy(() -> trusting.encode(unserializable))
        .hasMessageContainingAll("Invoice", "Audited.notes")
        .hasCauseInstanceOf(InvalidClassException.class);
    for (Object value :
        List.of(
            new HashSet<>(Set.of(new Hashed(2, false))),
            new HashSet<>(Set.of(new Hashed(2, true), new Hashed(3, true))),
            new HashMap<>(Map.of(List.of(new Hashed(2, false)), "")),
            Set.of(new Hashed(2, false), new Hashed(3, false)))) {
      assertThatThrownBy(() -> trusting.encode(value))
          .hasMessageContaining("Hashed")
          .hasCauseInstanceOf(InvalidClassException.class);
    }
  }

  @Test
  void classWithItsOwnFormRestoresItsInheritedFieldsItself() {
    SelfWritten written = new SelfWritten();
    written.revision = 2;
    written.notes.add(Optional.empty());
    SerializationCodec exact = trusting.rejectingChangedClasses();
    assertThat(((SelfWritten) exact.decode(exact.encode(written))).revision).isEqualTo(2);
  }

  @Test
  void valueWhoseInheritedFieldsAreMissingOrHaveChangedIsRejectedOnlyOnRequest() {
    for (Bytes bytes :
        List.of(
            writtenAs(Invoice.class, new Receipt()), writtenAs(Receipt.class, new Invoice(2)))) {
      assertThat(trusting.decode(bytes)).isInstanceOf(List.class);
      assertThatThrownBy(() -> trusting.rejectingChangedClasses().decode(bytes))
          .hasMessageContaining("inherited fields")
          .hasCauseInstanceOf(InvalidClassException.class);
    }
  }
}
