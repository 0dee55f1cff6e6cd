package dev.quoin.kv.spi.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeIdTest {
  @Test
  void raftMemberIdConsistsOfTheNodeIdAndANumericSuffix() {
    NodeId node = new NodeId("n1#2");
    NodeId member = node.joined(57);
    assertThat(member.text()).isEqualTo("n1#2@57");
    assertThat(member.joined()).isEqualTo(57);
    assertThat(member.node()).isEqualTo(node);
    assertThat(member.name()).isEqualTo("n1");
    assertThat(member.joined(60).text()).isEqualTo("n1#2@60");
    assertThat(node.joined()).isZero();
    assertThat(node.node()).isEqualTo(node);
    assertThat(node.name()).isEqualTo("n1");
  }

  @Test
  void memberIdWithoutAValidSuffixIsParsedAsAPlainNodeId() {
    for (String text : new String[] {"a", "a/1", "@1", "a@", "a@0", "a@07", "a@x"}) {
      assertThat(new NodeId(text).joined()).as(text).isZero();
      assertThat(new NodeId(text).node().text()).as(text).isEqualTo(text);
    }
  }
}
