package dev.quoin.kv.spi.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PemTest {
  private static final Path FILE = Path.of("tls.key");

  /** The offset is where the JDK's PKCS#8 encoding of such a key holds the bare key. */
  @ParameterizedTest
  @CsvSource({"RSA, 2048, 26", "EC, 256, 28", "EC, 384, 25"})
  void pkcs1AndSec1KeysAreRead(String algorithm, int bits, int offset) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    KeyPair pair = generator.generateKeyPair();
    byte[] pkcs8 = pair.getPrivate().getEncoded();
    String bare =
        Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(pkcs8, offset, pkcs8.length));
    byte[] pem =
        "-----BEGIN %1$s PRIVATE KEY-----\r\n%2$s\r\n-----END %1$s PRIVATE KEY-----\r\n"
            .formatted(algorithm, bare)
            .getBytes(US_ASCII);

    assertThat(Pem.key(FILE, pem, pair.getPublic(), FILE).getEncoded()).isEqualTo(pkcs8);
    PublicKey other = generator.generateKeyPair().getPublic();
    assertThatThrownBy(() -> Pem.key(FILE, pem, other, FILE))
        .hasMessageContaining("the key of another certificate");
  }
}
