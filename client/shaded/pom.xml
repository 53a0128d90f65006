<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.apogeemq</groupId>
        <artifactId>apogeemq-parent</artifactId>
        <version>0.9.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>apogeemq-client-shaded</artifactId>
    <name>ApogeeMQ client, shaded</name>
    <description>The client with Netty and fastjson2 under private names, for applications that have other versions</description>

    <dependencies>
        <!-- Bundled, hence optional: applications do not inherit it. -->
        <dependency>
            <groupId>io.apogeemq</groupId>
            <artifactId>apogeemq-client</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <!-- Only for the Javadoc of client.telemetry. -->
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-core</artifactId>
            <version>${oldest.micrometer.version}</version>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-api</artifactId>
            <version>${oldest.opentelemetry.version}</version>
            <scope>provided</scope>
        </dependency>
        <!-- Their native code knows the names of their classes, so they stay as they are. -->
        <dependency>
            <groupId>com.github.luben</groupId>
            <artifactId>zstd-jni</artifactId>
        </dependency>
        <dependency>
            <groupId>at.yawk.lz4</groupId>
            <artifactId>lz4-java</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <!-- Else a second build would take the shaded jar as its input. -->
                    <forceCreation>true</forceCreation>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <goals>
                            <goal>shade</goal>
                        </goals>
                        <configuration>
                            <artifactSet>
                                <includes>
                                    <include>io.apogeemq:*</include>
                                    <include>io.netty:*</include>
                                    <include>com.alibaba.fastjson2:*</include>
                                </includes>
                                <excludes>
                                    <!-- Only servers load it. -->
                                    <exclude>io.netty:netty-codec-haproxy</exclude>
                                </excludes>
                            </artifactSet>
                            <relocations>
                                <!-- This also renames Netty's system properties. -->
                                <relocation>
                                    <pattern>io.netty</pattern>
                                    <shadedPattern>io.apogeemq.shaded.io.netty</shadedPattern>
                                </relocation>
                                <relocation>
                                    <pattern>com.alibaba.fastjson2</pattern>
                                    <shadedPattern>io.apogeemq.shaded.com.alibaba.fastjson2</shadedPattern>
                                </relocation>
                                <relocation>
                                    <!-- Netty derives the names of its native libraries from its package. -->
                                    <pattern>META-INF/native/libnetty</pattern>
                                    <shadedPattern>META-INF/native/libio_apogeemq_shaded_netty</shadedPattern>
                                    <rawString>true</rawString>
                                </relocation>
                            </relocations>
                            <transformers>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                                    <manifestEntries>
                                        <Automatic-Module-Name>io.apogeemq.client</Automatic-Module-Name>
                                    </manifestEntries>
                                </transformer>
                            </transformers>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>release</id>
            <build>
                <plugins>
                    <plugin>
                        <!-- After the compiler has run, so only the jars of sources and Javadoc get them. -->
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>build-helper-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <phase>prepare-package</phase>
                                <goals>
                                    <goal>add-source</goal>
                                </goals>
                                <configuration>
                                    <sources>
                                        <source>../src/main/java</source>
                                        <source>../../common/src/main/java</source>
                                        <source>../../remoting/src/main/java</source>
                                    </sources>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
