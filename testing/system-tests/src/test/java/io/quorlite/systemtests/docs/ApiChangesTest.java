package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.api.ApiBaseline;
import io.quorlite.testing.api.ShownNames;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;

/**
 * An incompatible change to a name that the previous release's manual shows needs an upgrade step in the changelog. The
 * test reads the reports that japicmp writes earlier in {@code .ci/check}.
 */
class ApiChangesTest {
    private static final String INCOMPATIBLE = "descendant-or-self::*[compatibilityChanges/compatibilityChange"
            + "[@binaryCompatible='false' or @sourceCompatible='false']]";

    private static final String AFFECTS_TYPE = "ancestor::class[@changeStatus='REMOVED']"
            + " or not(compatibilityChanges/compatibilityChange[not(@type='METHOD_NOW_ABSTRACT')])";

    /** Matches the upgrade steps, which open the changelog's unreleased section. */
    private static final Pattern STEPS =
            Pattern.compile("(?s)\n## Unreleased[^\n]*\n+### When upgrading\n(.*?)(?:\n##|\\z)");

    @Test
    void changelogHasAStepForEachChangeToAShownName() throws Exception {
        List<String> shown = Files.readAllLines(ROOT.resolve(ShownNames.FILE));
        String changelog = Files.readString(ROOT.resolve("CHANGELOG.md"));
        Set<String> unexplained = new TreeSet<>();
        for (String library : ApiBaseline.LIBRARIES) {
            Path report = ROOT.resolve(library + "/target/japicmp/japicmp.xml");
            assertThat(report).as("japicmp's report, which .ci/check writes").exists();
            unexplained.addAll(unexplained(Files.readString(report), shown, changelog));
        }
        assertThat(unexplained)
                .as("the manual shows these changed names; restore each one, or put it in backticks under"
                        + " \"When upgrading\" in CHANGELOG.md, with the users' gain and their step")
                .isEmpty();
    }

    @Test
    void onlyAnUpgradeStepOfTheUnreleasedSectionExplainsAChange() throws Exception {
        String change = "<compatibilityChanges><compatibilityChange binaryCompatible='true' sourceCompatible='false'/>"
                + "</compatibilityChanges>";
        String report = """
                <classes><class fullyQualifiedName='io.quorlite.Op$Put'>
                  <constructors><constructor name='Op$Put' changeStatus='REMOVED'>CHANGE</constructor></constructors>
                  <methods>
                    <method name='of' changeStatus='REMOVED'>CHANGE</method>
                    <method name='hidden' changeStatus='REMOVED'>CHANGE</method>
                    <method name='added' changeStatus='NEW'>CHANGE</method>
                  </methods>
                </class></classes>""".replace("CHANGE", change);
        List<String> shown = List.of("Op.Put", "Op.Put.of", "new Op.Put");
        String steps = "\n### When upgrading\n- `Op.Put`, `Op.Put.of()` and `new Op.Put` changed.\n";

        assertThat(unexplained(report, shown, "\n## Unreleased" + steps)).isEmpty();
        assertThat(unexplained(report, shown, "\n## Unreleased\n## 0.1" + steps))
                .containsExactlyElementsOf(shown);
        assertThat(unexplained(report, shown, "\n## Unreleased" + steps.replace("Put.of", "Put.offer")))
                .containsExactly("Op.Put.of");
    }

    private static Set<String> unexplained(String report, List<String> shown, String changelog)
            throws XPathExpressionException {
        Matcher section = STEPS.matcher(changelog);
        String steps = section.find() ? section.group(1) : "";
        XPath xpath = XPathFactory.newDefaultInstance().newXPath();
        Set<String> names = new TreeSet<>();
        List<Node> types = new ArrayList<>();
        xpath.evaluateExpression("//class", new InputSource(new StringReader(report)), XPathNodes.class)
                .forEach(types::add);
        for (Node type : types) {
            // Each evaluation indexes the whole tree of its node, which takes minutes for a report of some megabytes.
            type.getParentNode().removeChild(type);
            for (Node changed : xpath.evaluateExpression(INCOMPATIBLE, type, XPathNodes.class)) {
                String name = nameOf(changed, xpath);
                if (shown.contains(name) && !steps.contains("`" + name + "`") && !steps.contains("`" + name + "(")) {
                    names.add(name);
                }
            }
        }
        return names;
    }

    /**
     * Returns the name that a change affects. A method that is new or now abstract affects its type, whose subclasses
     * lack it. The members of a removed type need no step of their own.
     */
    private static String nameOf(Node changed, XPath xpath) throws XPathExpressionException {
        String type = ShownNames.nameOf(xpath.evaluate("ancestor-or-self::class/@fullyQualifiedName", changed));
        if (xpath.evaluateExpression(AFFECTS_TYPE, changed, Boolean.class)) {
            return type;
        }
        if (changed.getNodeName().equals("constructor")) {
            return "new " + type;
        }
        String member = xpath.evaluate("(self::method | self::field)[@changeStatus != 'NEW']/@name", changed);
        return member.isEmpty() ? type : type + "." + member;
    }
}
