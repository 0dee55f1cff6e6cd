package dev.quoin.kv.backup.s3;

import static dev.quoin.kv.backup.s3.Targets.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.backup.BackupTargetFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.FreePorts;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing of locations and environment variables. No test opens a connection. */
class S3TargetFactoryTest {
  private final Map<String, String> environment = Targets.environment(FreePorts.next(1));

  @Test
  void serviceLoaderFindsTheS3TargetFactory() {
    assertThat(ServiceLoader.load(BackupTargetFactory.class))
        .extracting(BackupTargetFactory::scheme)
        .containsExactly("s3");
  }

  @ParameterizedTest
  @CsvSource({
    "s3://abc, AWS_REGION, '', https://abc.s3.us-east-1.amazonaws.com/f/n",
    "S3://abc/p/, AWS_REGION, eu-west-1, https://abc.s3.eu-west-1.amazonaws.com/p/f/n",
    "s3://a.c/, AWS_DEFAULT_REGION, cn-north-1, https://s3.cn-north-1.amazonaws.com.cn/a.c/f/n",
    "s3://abc, AWS_REGION, eusc-de-east-1, https://abc.s3.eusc-de-east-1.amazonaws.eu/f/n",
    "s3://abc/a b, AWS_ENDPOINT_URL, https://localhost:443/, https://localhost/abc/a%20b/f/n",
    "s3://abc, AWS_ENDPOINT_URL_S3, http://[::1]:9000/s3, http://[::1]:9000/s3/abc/f/n"
  })
  void objectUrlIsBuiltFromLocationRegionAndEndpoint(
      String location, String variable, String value, String url) {
    Environment variables = new Environment(Map.of(variable, value), Platform.system().files());
    assertThat(Location.parse(location, variables).object("f/n")).hasToString(url);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3://",
        "s3:/abc",
        "s3://Abc",
        "s3://abc//p",
        "s3://abc/../p",
        "s3://id:" + Targets.SECRET + "@abc",
        "s3://abc/p?key=" + Targets.SECRET
      })
  void openRejectsAnInvalidS3Location(String location) {
    assertFails(
        ErrorCode.INVALID_ARGUMENT, "(expected: ", () -> Targets.open(location, environment));
  }

  @ParameterizedTest
  @CsvSource({
    "AWS_ACCESS_KEY_ID, ''",
    "AWS_SECRET_ACCESS_KEY_FILE, both",
    "AWS_SESSION_TOKEN_FILE, no-such-file",
    "AWS_SESSION_TOKEN, é" + Targets.SECRET,
    "AWS_REGION, eu west",
    "KV_S3_CREDENTIALS, role",
    "AWS_ENDPOINT_URL, localhost:9000",
    "AWS_ENDPOINT_URL, http://localhost:99999",
    "AWS_ENDPOINT_URL_S3, http://local host",
    "AWS_ENDPOINT_URL, http://id:" + Targets.SECRET + "@localhost"
  })
  void openRejectsAndNamesAnInvalidEnvironmentVariable(String variable, String value) {
    environment.put(variable, value);
    assertFails(ErrorCode.INVALID_ARGUMENT, variable, () -> Targets.open("s3://abc", environment));
  }
}
